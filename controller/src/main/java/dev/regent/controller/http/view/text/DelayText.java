package dev.regent.controller.http.view.text;

import dev.regent.config.settings.check.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Parses and formats durations in a short form, such as {@code 45s}, {@code 90m} or {@code 1h}. */
public final class DelayText {
  public static final String ALLOWED = "a time as 45s, 30m or 1h, or 0";

  /** The units, longest first. */
  private enum Unit {
    D(Duration.ofDays(1)),
    H(Duration.ofHours(1)),
    M(Duration.ofMinutes(1)),
    S(Duration.ofSeconds(1)),
    MS(Duration.ofMillis(1));

    private final Duration length;

    Unit(Duration length) {
      this.length = length;
    }
  }

  private DelayText() {}

  /** Parses a duration, in which a bare number means seconds. Returns nothing for other text. */
  public static Optional<Duration> parse(String text) {
    return DurationText.parse(text, ChronoUnit.SECONDS)
        .map(time -> time.truncatedTo(ChronoUnit.MILLIS));
  }

  /** Formats a duration in the longest unit that needs no fraction. */
  public static String of(Duration time) {
    for (Unit unit : Unit.values()) {
      if (time.toMillis() % unit.length.toMillis() == 0) {
        return time.dividedBy(unit.length) + unit.name().toLowerCase(Locale.ROOT);
      }
    }
    return time.toMillis() + "ms";
  }
}
