package dev.regent.simulation.slowmotion;

import java.time.Duration;
import java.time.Instant;
import java.util.StringJoiner;

/** Notes what happens in a trial, with the seconds since its start. */
final class Diary {
  private final Instant start = Instant.now();
  private final StringJoiner notes = new StringJoiner("; ", "from " + start + ": ", "");

  void note(String text) {
    notes.add(Duration.between(start, Instant.now()).toSeconds() + " s " + text);
  }

  @Override
  public String toString() {
    return notes.toString();
  }
}
