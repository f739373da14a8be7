package dev.regent.agent.tool.doctor;

/**
 * The result of one check.
 *
 * @param about the subject, in a word or two
 * @param text what was found and, if it is a problem, what to do about it
 */
public record Diagnosis(Level level, String about, String text) {
  /** The severity of a result. */
  public enum Level {
    /** There is no problem. */
    OK,
    /** The node can run, but something is not ready yet or will cause trouble later. */
    LOOK,
    /** The node cannot start, or cannot do its job. */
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
