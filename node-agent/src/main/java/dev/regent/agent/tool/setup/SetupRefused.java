package dev.regent.agent.tool.setup;

/** A machine cannot be set up; the message says what is wrong, where, and what to do. */
public final class SetupRefused extends Exception {
  private static final long serialVersionUID = 1L;

  public SetupRefused(String message) {
    super(message);
  }

  public SetupRefused(String message, Throwable cause) {
    super(message, cause);
  }
}
