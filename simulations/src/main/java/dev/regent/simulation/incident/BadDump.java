package dev.regent.simulation.incident;

/**
 * A file that should hold the output of {@code regent history --json} cannot be used. The message
 * names the file, the place in it and what was expected there.
 */
public final class BadDump extends Exception {
  private static final long serialVersionUID = 1L;

  BadDump(String file, String place, String wrong) {
    super("%s: %s: %s".formatted(file, place, wrong));
  }
}
