package dev.regent.agent.daemon.startup;

/** Thrown when the daemon cannot start. The message says what is wrong, where, and what to do. */
public final class Refused extends Exception {
  private static final long serialVersionUID = 1L;

  public Refused(String message) {
    super(message);
  }

  public Refused(String message, Throwable cause) {
    super(message, cause);
  }
}
