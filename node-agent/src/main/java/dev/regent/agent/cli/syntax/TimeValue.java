package dev.regent.agent.cli.syntax;

import dev.regent.controller.http.view.text.TimeText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;

/** The kinds of time that an option can take. */
public enum TimeValue {
  WITH_ZONE(TimeText.ALLOWED),
  UPCOMING("a time such as 02:00 or 2027-01-31T02:00+01:00"),
  OF_DAY("a time of day in UTC, such as 02:30, or one with a zone");

  private final String allowed;

  TimeValue(String allowed) {
    this.allowed = allowed;
  }

  /** Reads a value in which {@link #problem} has found nothing wrong. */
  public Instant read(String text) {
    return read(text, Instant.now());
  }

  /** Reads a value like {@link #read(String)}, as if it had been typed at the time {@code now}. */
  public Instant read(String text, Instant now) {
    ZonedDateTime here = now.atZone(ZoneId.systemDefault());
    return switch (this) {
      case WITH_ZONE -> TimeText.withZone(text, here);
      case UPCOMING -> TimeText.upcoming(text, here);
      case OF_DAY -> TimeText.today(text, now.atZone(ZoneOffset.UTC));
    };
  }

  /** Explains why a value is not accepted, and shows a form that is. */
  public Optional<String> problem(Option option, String text) {
    try {
      var _ = read(text);
      return Optional.empty();
    } catch (DateTimeException wrong) {
      return Optional.of(
          "%s must be %s, got: %s (%s)"
              .formatted(option.name(), allowed, text, wrong.getMessage()));
    }
  }
}
