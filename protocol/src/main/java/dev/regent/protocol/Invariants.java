package dev.regent.protocol;

import java.util.regex.Pattern;

/**
 * Checks that also run in production. A failed check means a bug or a corrupt message, and never an
 * expected state.
 */
public final class Invariants {
  private Invariants() {}

  /**
   * Requires that a condition holds.
   *
   * @throws InvariantViolation if it does not
   */
  public static void require(boolean condition, String expectation) {
    if (!condition) {
      throw new InvariantViolation(expectation);
    }
  }

  /**
   * Requires that a name matches a pattern. The error message is built only on failure, because
   * this check runs for every name in every message that is read.
   *
   * @throws InvariantViolation if the name does not match
   */
  static void requireForm(Pattern form, String name, String what) {
    if (!form.matcher(name).matches()) {
      throw new InvariantViolation("%s %s, got: %s".formatted(what, form, name));
    }
  }

  /**
   * Thrown when an invariant is broken. It stops the actor in which it occurs. If that actor is an
   * agent, it first fences its PostgreSQL server.
   */
  public static final class InvariantViolation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    InvariantViolation(String expectation) {
      super(expectation);
    }
  }
}
