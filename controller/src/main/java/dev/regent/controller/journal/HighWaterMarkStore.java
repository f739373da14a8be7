package dev.regent.controller.journal;

import dev.regent.protocol.journal.HighWaterMark;
import java.util.Optional;

/**
 * Stores a voter's high-water mark, its highest promise and revisions, outside its journal. The
 * mark reveals a journal that has been rolled back (L6).
 */
public interface HighWaterMarkStore {
  /** Returns the last stored mark, if there is one. */
  Optional<HighWaterMark> read();

  /**
   * Stores a mark. It must survive the death of the process, but need not survive a power failure.
   */
  void keep(HighWaterMark mark);
}
