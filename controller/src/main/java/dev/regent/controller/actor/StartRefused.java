package dev.regent.controller.actor;

/** Thrown when this node cannot start. The message is written for the operator. */
public final class StartRefused extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  StartRefused(String message, Throwable cause) {
    super(message, cause);
  }
}
