package dev.regent.simulation.harness.control;

/** The cluster's answer to a command: an HTTP status and a message. */
public record CommandAnswer(int status, String text) {
  private static final int ACCEPTED = 202;

  public boolean isAccepted() {
    return status == ACCEPTED;
  }
}
