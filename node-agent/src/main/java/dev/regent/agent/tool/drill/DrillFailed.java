package dev.regent.agent.tool.drill;

/** The drill cannot start or continue. The message says why and what to do. */
public final class DrillFailed extends Exception {
  private static final long serialVersionUID = 1L;

  public DrillFailed(String message) {
    super(message);
  }

  DrillFailed(String message, Throwable cause) {
    super(message, cause);
  }
}
