package dev.regent.controller.http.view.text;

import dev.regent.config.settings.check.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** A time as people order it and read it again: {@code 45s}, {@code 90m}, {@code 1h}. */
public final class DelayText {
  public static final String ALLOWED = "a time as 45s, 30m or 1h, or 0";

  /** From the longest on. */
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

  /** Seconds where there is no unit; empty when it is no time. */
  public static Optional<Duration> parse(String text) {
    return DurationText.parse(text, ChronoUnit.SECONDS)
        .map(time -> time.truncatedTo(ChronoUnit.MILLIS));
  }

  /** In the longest unit of which it is a whole number. */
  public static String of(Duration time) {
    for (Unit unit : Unit.values()) {
      if (time.toMillis() % unit.length.toMillis() == 0) {
        return time.dividedBy(unit.length) + unit.name().toLowerCase(Locale.ROOT);
      }
    }
    return time.toMillis() + "ms";
  }
}
