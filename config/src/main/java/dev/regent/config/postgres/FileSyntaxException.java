package dev.regent.config.postgres;

/** A line of a configuration file cannot be read. The message names the line and the reason. */
public final class FileSyntaxException extends Exception {
  private static final long serialVersionUID = 1L;

  FileSyntaxException(int line, String reason) {
    super("line %d: %s".formatted(line, reason));
  }
}
