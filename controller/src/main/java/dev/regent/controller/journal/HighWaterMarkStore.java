package dev.regent.controller.journal;

import dev.regent.protocol.journal.HighWaterMark;
import java.util.Optional;

/** Where a voter's high-water mark is kept, apart from its journal (L6). */
public interface HighWaterMarkStore {
  /** The mark kept last; none where none was ever kept. */
  Optional<HighWaterMark> read();

  /** Keeps a mark. It has to be there when the process dies, not when the power is lost. */
  void keep(HighWaterMark mark);
}
