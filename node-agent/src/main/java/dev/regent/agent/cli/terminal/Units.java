package dev.regent.agent.cli.terminal;

import dev.regent.config.settings.check.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Parses and formats durations for the command line. */
public final class Units {
  private Units() {}

  /** Parses a positive duration. A number without a unit counts in seconds. */
  public static Optional<Duration> duration(String text) {
    return DurationText.parse(text, ChronoUnit.SECONDS).filter(Duration::isPositive);
  }

  /** Formats a duration, such as {@code 0.1 s}, {@code 12 s} or {@code 3 min}. */
  public static String time(long millis) {
    if (millis < 10_000) {
      return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }
    return millis < 120_000 ? millis / 1000 + " s" : millis / 60_000 + " min";
  }

  public static String ago(long millis) {
    return time(millis) + " ago";
  }
}
