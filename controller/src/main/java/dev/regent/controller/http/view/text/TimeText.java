package dev.regent.controller.http.view.text;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** A point in time as clients write it. */
public final class TimeText {
  public static final String ALLOWED = "a time with its zone, such as 2027-01-31T02:00+01:00";

  private TimeText() {}

  /**
   * Empty for what has another form, or no zone: a node's own may not be the one that was meant.
   */
  public static Optional<Instant> parse(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text.replace(' ', 'T')))
          .filter(time -> time.getYear() > 0 && time.getYear() <= 9999)
          .map(OffsetDateTime::toInstant);
    } catch (DateTimeParseException otherForm) {
      return Optional.empty();
    }
  }
}
