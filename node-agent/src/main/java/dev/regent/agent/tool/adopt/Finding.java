package dev.regent.agent.tool.adopt;

import java.util.Optional;

/**
 * One line of the report that {@link Takeover#survey} gives before a takeover, in which Regent
 * begins to manage an existing server.
 *
 * @param command the command or advice that resolves the finding, if there is any
 */
public record Finding(Kind kind, String text, Optional<String> command) {
  /** What a finding means for the operator. */
  public enum Kind {
    /** A fact about the server, which the takeover does not change. */
    FOUND,
    /** A change that the takeover makes. */
    CHANGES,
    /** A problem that does not prevent the takeover, but will matter later. */
    WARNING,
    /** A problem that must be resolved before anything is changed. */
    OBSTACLE
  }

  static Finding found(String text) {
    return new Finding(Kind.FOUND, text, Optional.empty());
  }

  static Finding changes(String text) {
    return new Finding(Kind.CHANGES, text, Optional.empty());
  }

  static Finding warning(String text) {
    return new Finding(Kind.WARNING, text, Optional.empty());
  }

  static Finding obstacle(String text) {
    return new Finding(Kind.OBSTACLE, text, Optional.empty());
  }

  Finding endedBy(String end) {
    return new Finding(kind, text, Optional.of(end));
  }
}
