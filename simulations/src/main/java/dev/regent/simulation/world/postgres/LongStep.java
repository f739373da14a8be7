package dev.regent.simulation.world.postgres;

import java.util.Locale;

/**
 * The steps that take minutes or hours on a large database. Replay has a speed instead of a
 * duration; see {@link ServerLoad#replayAt}.
 */
public enum LongStep {
  BASE_BACKUP,
  REWIND,
  CRASH_RECOVERY,
  CHECKPOINT,
  FETCH,
  ARCHIVING,
  BACKUP,
  RESTORE;

  /** Returns the step that a scenario calls by this word. */
  public static LongStep of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Returns the word for this step in a scenario. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
