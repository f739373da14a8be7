package dev.regent.agent.doctor;

/**
 * One thing that was looked at.
 *
 * @param about a word or two
 * @param text what was found; unless all is well, also what to do about it
 */
public record Diagnosis(Level level, String about, String text) {
  /** How much it matters. */
  public enum Level {
    /** As it should be. */
    OK,
    /** The node runs with it, but it will hurt one day, or is not ready yet. */
    LOOK,
    /** The node does not start with it, or cannot do its part. */
    BAD
  }

  static Diagnosis ok(String about, String text) {
    return new Diagnosis(Level.OK, about, text);
  }

  static Diagnosis look(String about, String text) {
    return new Diagnosis(Level.LOOK, about, text);
  }

  static Diagnosis bad(String about, String text) {
    return new Diagnosis(Level.BAD, about, text);
  }
}
