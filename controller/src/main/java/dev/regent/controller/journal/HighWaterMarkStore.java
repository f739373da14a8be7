package dev.regent.controller.journal;

import dev.regent.protocol.journal.HighWaterMark;
import java.util.Optional;

/**
 * Stores a voter's high-water mark outside its journal. The mark consists of the highest term that
 * the voter has promised, the highest revision that it has accepted, and the highest that it knows
 * to be committed. A journal that is behind the mark has been replaced by an older copy, or has
 * lost its end (L6).
 */
public interface HighWaterMarkStore {
  /** Returns the last stored mark, if there is one. */
  Optional<HighWaterMark> read();

  /**
   * Stores a mark. It must survive the death of the process, but need not survive a power failure.
   */
  void keep(HighWaterMark mark);
}
