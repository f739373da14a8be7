package dev.regent.config.settings.check;

import java.time.Duration;
import java.util.List;

/** Formats and checks the durations in settings. */
public final class Durations {
  private Durations() {}

  /** Formats a duration without a fraction, as in {@code 4 s} or {@code 500 ms}. */
  public static String text(Duration duration) {
    if (duration.toNanos() % 1_000_000_000 == 0) {
      return duration.toSeconds() + " s";
    }
    return duration.toNanos() % 1_000_000 == 0
        ? duration.toMillis() + " ms"
        : duration.toNanos() + " ns";
  }

  public static List<Violation> notPositive(String key, Duration duration) {
    return duration.isPositive()
        ? List.of()
        : List.of(new Violation(List.of(key), text(duration), "a positive duration"));
  }
}
