package dev.regent.simulation.harness.os;

/**
 * A drill (a test that injects one fault into a running cluster), or other work on real processes,
 * could not be carried out or judged. The message says what failed, or what did not happen in time.
 */
public final class DrillFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String what;

  public DrillFailed(String what) {
    super(what);
    this.what = what;
  }

  public DrillFailed(String what, Throwable cause) {
    super(what, cause);
    this.what = what;
  }

  public String what() {
    return what;
  }
}
