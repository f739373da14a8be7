package dev.regent.agent.tool.importer;

/** The import failed. The message names the file and the reason, and never a secret. */
public final class Unreadable extends Exception {
  private static final long serialVersionUID = 1L;

  Unreadable(String message) {
    super(message);
  }
}
