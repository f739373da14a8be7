package dev.regent.simulation.mutants;

import dev.regent.protocol.Invariants;

/**
 * A deliberate bug, given as a replacement in a source file.
 *
 * @param rule the rule of docs/internals/safety.md that the bug breaks, or the PostgreSQL pitfall
 *     of docs/internals/postgres.md that it runs into
 * @param why a one-line description of the bug
 * @param file the source file, relative to the root of the repository
 * @param before the text to replace, which must occur exactly once in the file
 * @param after the replacement
 */
public record Mutant(
    String id, String rule, String why, String file, String before, String after, Finder finder) {
  public Mutant {
    Invariants.require(!before.equals(after), "a mutant changes something: " + id);
  }

  /** Returns the name of the top-level class in the file. */
  public String className() {
    int begin = file.indexOf("dev/regent/");
    Invariants.require(begin > 0 && file.endsWith(".java"), "a Java file of Regent: " + file);
    return file.substring(begin, file.length() - ".java".length()).replace('/', '.');
  }

  @Override
  public String toString() {
    return id;
  }
}
