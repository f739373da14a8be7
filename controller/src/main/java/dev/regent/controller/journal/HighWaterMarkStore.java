package dev.regent.controller.journal;

import dev.regent.protocol.journal.HighWaterMark;
import java.util.Optional;

/**
 * Stores a voter's high-water mark outside its journal. The mark consists of the highest term that
 * the voter has promised, and the highest revisions that it has accepted and knows to be committed.
 * It reveals a journal that has been rolled back (L6).
 */
public interface HighWaterMarkStore {
  /** Returns the last stored mark, if there is one. */
  Optional<HighWaterMark> read();

  /**
   * Stores a mark. It must survive the death of the process, but need not survive a power failure.
   */
  void keep(HighWaterMark mark);
}
