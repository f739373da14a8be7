package dev.regent.controller.http.view.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Stream;

/** Resolves a time zone's offset, abbreviation or name. It refuses one with several meanings. */
final class ZoneNames {
  /**
   * The abbreviations that the time zone database uses today. Each group is an offset followed by
   * its abbreviations.
   */
  private static final String ABBREVIATIONS =
      "-10 HST, -09 AKST HDT, -08 AKDT PST, -07 MST PDT, -06 CST MDT, -05 CDT CST EST,"
          + " -04 AST CDT EDT, -03:30 NST, -03 ADT, -02:30 NDT, +00 GMT UTC WET Z,"
          + " +01 BST CET IST WAT WEST, +02 CAT CEST EET IST SAST, +03 EAT EEST IDT MSK,"
          + " +05 PKT, +05:30 IST, +07 WIB, +08 AWST CST HKT PST WITA, +09 JST KST WIT,"
          + " +09:30 ACST, +10 AEST CHST, +10:30 ACDT, +11 AEDT, +12 NZST, +13 NZDT";

  private ZoneNames() {}

  /** Refuses a time that the zone skips or repeats when its clocks change. */
  static Instant instant(LocalDateTime time, String name, Optional<ZoneId> own) {
    ZoneId zone = zone(name, own);
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.isEmpty()) {
      throw new DateTimeException("the clocks in %s skip that time".formatted(zone));
    }
    if (offsets.size() > 1) {
      throw ambiguous("that time occurs twice in " + zone, offsets);
    }
    return time.toInstant(offsets.getFirst());
  }

  /**
   * Resolves a zone. An ambiguous abbreviation such as CST is accepted only if the user's own zone
   * uses it, and then has that zone's meaning.
   */
  static ZoneId zone(String name, Optional<ZoneId> own) {
    if (name.matches("[-+](\\d|(0\\d|1[0-8])((:[0-5]\\d){0,2}|[0-5]\\d))")) {
      return ZoneOffset.of(name);
    }
    List<ZoneOffset> meanings =
        Stream.of(ABBREVIATIONS.split(", "))
            .map(entry -> List.of(entry.split(" ")))
            .filter(entry -> entry.contains(name))
            .map(entry -> ZoneOffset.of(entry.getFirst()))
            .toList();
    if (meanings.size() > 1) {
      return own.flatMap(zone -> meaningIn(TimeZone.getTimeZone(zone), name))
          .orElseThrow(() -> ambiguous(name + " names several zones", meanings));
    }
    return meanings.isEmpty() ? region(name) : meanings.getFirst();
  }

  /**
   * Resolves a name such as Europe/Berlin. A form such as UTC+3 is not accepted, because PostgreSQL
   * reads it as west of Greenwich and people read it as east.
   */
  private static ZoneId region(String name) {
    return ZoneId.getAvailableZoneIds().stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .map(ZoneId::of)
        .orElseThrow(() ->
            new DateTimeException(
                "%s is not a known zone; write one such as +01:00 or Europe/Berlin"
                    .formatted(name)));
  }

  private static Optional<ZoneOffset> meaningIn(TimeZone zone, String name) {
    return Stream.of(false, true)
        .filter(summer -> !summer || zone.useDaylightTime())
        .filter(summer -> zone.getDisplayName(summer, TimeZone.SHORT, Locale.US).equals(name))
        .map(summer -> zone.getRawOffset() + (summer ? zone.getDSTSavings() : 0))
        .map(millis -> ZoneOffset.ofTotalSeconds(millis / 1000))
        .findFirst();
  }

  private static DateTimeException ambiguous(String why, List<ZoneOffset> offsets) {
    List<String> choices = offsets.stream().map(ZoneOffset::getId).toList();
    return new DateTimeException(
        "%s; write the zone as %s".formatted(why, String.join(" or ", choices)));
  }
}
