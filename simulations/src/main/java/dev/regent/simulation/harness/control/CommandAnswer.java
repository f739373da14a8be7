package dev.regent.simulation.harness.control;

/** What the cell answered to a command: a status of HTTP and a sentence. */
public record CommandAnswer(int status, String text) {
  private static final int ACCEPTED = 202;

  public boolean isAccepted() {
    return status == ACCEPTED;
  }
}
