package dev.regent.controller.http.view.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;

/**
 * Parses times for the command line and the HTTP API, as PostgreSQL's log, psql, journalctl, git
 * and date print them.
 *
 * <p>The methods that take {@code now}, the time and zone of the user's machine, throw a {@link
 * DateTimeException} whose message tells the user what is wrong.
 */
public final class TimeText {
  public static final String ALLOWED = "a time with its zone, such as 2027-01-31T02:00+01:00";

  private TimeText() {}

  /** Parses a time that means the same on every machine, and so names its year and zone. */
  public static Optional<Instant> parse(String text) {
    try {
      TimeFields fields = new TimeFields(text);
      LocalDateTime time = fields.dateTime(Optional.empty());
      return fields.zone().map(zone -> ZoneNames.instant(time, zone, Optional.empty()));
    } catch (DateTimeException otherForm) {
      return Optional.empty();
    }
  }

  /** Parses a time that must name its zone, because it may come from another machine's log. */
  public static Instant withZone(String text, ZonedDateTime now) {
    TimeFields fields = new TimeFields(text);
    LocalDateTime time = fields.dateTime(Optional.of(now.toLocalDate()));
    if (fields.zone().isEmpty()) {
      throw new DateTimeException(
          "the zone is missing; for this machine's zone, write "
              + time.atZone(now.getZone()).toOffsetDateTime());
    }
    return instant(time, fields, now);
  }

  /**
   * Parses a time whose default zone is that of {@code now}. A time of day without a date means its
   * next occurrence.
   */
  public static Instant upcoming(String text, ZonedDateTime now) {
    TimeFields fields = new TimeFields(text);
    if (fields.hasDate()) {
      return instant(fields.dateTime(Optional.of(now.toLocalDate())), fields, now);
    }
    ZonedDateTime there = inZoneOf(fields, now);
    int days = there.with(fields.time()).isAfter(now) ? 0 : 1;
    return there.plusDays(days).with(fields.time()).toInstant();
  }

  /** Returns today's occurrence of a time of day. The default zone is that of {@code now}. */
  public static Instant today(String text, ZonedDateTime now) {
    TimeFields fields = new TimeFields(text);
    if (fields.hasDate()) {
      throw new DateTimeException("a date is not allowed here");
    }
    return inZoneOf(fields, now).with(fields.time()).toInstant();
  }

  private static Instant instant(LocalDateTime time, TimeFields fields, ZonedDateTime now) {
    return fields
        .zone()
        .map(zone -> ZoneNames.instant(time, zone, Optional.of(now.getZone())))
        .orElseGet(() -> time.atZone(now.getZone()).toInstant());
  }

  private static ZonedDateTime inZoneOf(TimeFields fields, ZonedDateTime now) {
    ZoneId own = now.getZone();
    return now.withZoneSameInstant(
        fields.zone().map(zone -> ZoneNames.zone(zone, Optional.of(own))).orElse(own));
  }
}
