package dev.regent.controller.http.view.text;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields of a time given as text, which may come in any order. Every word of the text must
 * belong to one of the fields.
 */
final class TimeFields {
  private static final int MAX_LENGTH = 100;
  private static final Pattern EPOCH =
      Pattern.compile("@?(1\\d{9}|(?<=@)\\d{1,10})(\\.\\d{1,9})?( [-+]\\d{4})?");
  private static final Pattern TIME =
      Pattern.compile(
          "(?:^| |(?<=\\d)T)(\\d\\d?):(\\d\\d)(?::(\\d\\d)([.,]\\d{0,9})?)?(?![\\d:.])"
              + "(?: ?([AP])M\\b)?");

  private final List<String> words = new ArrayList<>();
  private final LocalTime time;
  private final Optional<DayOfWeek> weekday;
  private final Optional<Day> day;
  private final Optional<String> zone;

  private record Day(Optional<Integer> year, int month, int ofMonth) {}

  /** Throws a {@link DateTimeException} with a message for the user if the text is not a time. */
  TimeFields(String text) {
    require(text.length() <= MAX_LENGTH, "it is too long");
    String plain = withoutEpoch(text.replaceAll("\\h+", " ").strip().toUpperCase(Locale.ROOT));
    Matcher clock = TIME.matcher(plain);
    require(clock.find(), "it has no time of day");
    time = timeOf(clock);
    Stream.of(clock.replaceFirst(" ").split("[ ,]+"))
        .filter(word -> !word.isEmpty())
        .forEach(words::add);
    weekday = takeName(DayOfWeek.values());
    day = takeNumericDay().or(this::takeNamedDay);
    zone = take("[-+A-Z][-+:/\\w]*").map(MatchResult::group);
    require(words.isEmpty() && (hasDate() || weekday.isEmpty()), "its form is not recognized");
  }

  LocalTime time() {
    return time;
  }

  /** Returns the zone's name or offset, in upper case. */
  Optional<String> zone() {
    return zone;
  }

  boolean hasDate() {
    return day.isPresent();
  }

  /** If the year is missing, as in journalctl's output, the date is the one nearest to today. */
  LocalDateTime dateTime(Optional<LocalDate> today) {
    Day named = day.orElseThrow(() -> new DateTimeException("the date is missing"));
    require(named.month() >= 1 && named.month() <= 12, "there is no such date");
    int year =
        named
            .year()
            .or(() -> today.map(near -> nearestYear(named, near)))
            .orElseThrow(() -> new DateTimeException("the year is missing"));
    LocalDate date = inYear(named, year);
    require(year > 0 && date.getMonthValue() == named.month(), "there is no such date");
    require(
        weekday.stream().allMatch(date.getDayOfWeek()::equals),
        "the day of the week does not match the date");
    return date.atTime(time);
  }

  private static int nearestYear(Day day, LocalDate today) {
    return Stream.of(today.getYear() - 1, today.getYear(), today.getYear() + 1)
        .min(
            Comparator.comparingLong(
                year -> Math.abs(inYear(day, year).toEpochDay() - today.toEpochDay())))
        .orElseThrow();
  }

  /**
   * Returns the date in this year. A day that the month does not have, such as February 30, rolls
   * over into another month.
   */
  private static LocalDate inYear(Day day, int year) {
    return LocalDate.of(year, day.month(), 1).plusDays(day.ofMonth() - 1L);
  }

  /**
   * Converts seconds since 1970 to ISO 8601, and returns other text unchanged. Only a ten-digit
   * value that begins with 1 (September 2001 to May 2033) may omit the leading {@code @}, because a
   * number such as 2027013114 may be a date.
   */
  private static String withoutEpoch(String text) {
    Matcher epoch = EPOCH.matcher(text);
    return epoch.matches()
        ? Instant.ofEpochSecond(Long.parseLong(epoch.group(1)), nanos(epoch, 2)).toString()
        : text;
  }

  private static LocalTime timeOf(MatchResult clock) {
    int hour = number(clock, 1);
    if (clock.group(5) != null) {
      require(hour >= 1 && hour <= 12, "AM and PM need an hour from 1 to 12");
      hour = hour % 12 + (clock.group(5).equals("P") ? 12 : 0);
    }
    require(
        hour < 24 && number(clock, 2) < 60 && number(clock, 3) < 60,
        "there is no such time of day");
    return LocalTime.of(hour, number(clock, 2), number(clock, 3), nanos(clock, 4));
  }

  private Optional<Day> takeNumericDay() {
    return take("(\\d{4})[-/](\\d\\d?)[-/](\\d\\d?)")
        .map(date -> new Day(Optional.of(number(date, 1)), number(date, 2), number(date, 3)))
        .or(() -> take("(\\d\\d?)([./])(\\d\\d?)\\2(\\d{4})").map(TimeFields::withYearLast));
  }

  /** PostgreSQL's German style begins with the day. Its SQL style may begin with either field. */
  private static Day withYearLast(MatchResult date) {
    Optional<Integer> year = Optional.of(number(date, 4));
    int first = number(date, 1);
    int second = number(date, 3);
    if (date.group(2).equals(".") || first > 12) {
      return new Day(year, second, first);
    }
    require(second > 12 || first == second, "the order of day and month is ambiguous");
    return new Day(year, first, second);
  }

  private Optional<Day> takeNamedDay() {
    return takeName(Month.values())
        .map(month ->
            new Day(
                take("\\d{4}").map(year -> number(year, 0)),
                month.getValue(),
                take("\\d\\d?").map(ofMonth -> number(ofMonth, 0)).orElse(0)));
  }

  private <T extends Enum<T>> Optional<T> takeName(T[] values) {
    for (T value : values) {
      if (words.remove(value.name()) || words.remove(value.name().substring(0, 3))) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }

  private Optional<MatchResult> take(String pattern) {
    Optional<MatchResult> found =
        words.stream()
            .map(Pattern.compile(pattern)::matcher)
            .filter(Matcher::matches)
            .map(Matcher::toMatchResult)
            .findFirst();
    found.ifPresent(word -> words.remove(word.group()));
    return found;
  }

  private static int number(MatchResult match, int group) {
    return Integer.parseInt(Objects.requireNonNullElse(match.group(group), "0"));
  }

  private static int nanos(MatchResult match, int group) {
    String fraction = Objects.requireNonNullElse(match.group(group), "").replace(',', '.');
    return new BigDecimal("0" + fraction).movePointRight(9).intValue();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new DateTimeException(otherwise);
    }
  }
}
