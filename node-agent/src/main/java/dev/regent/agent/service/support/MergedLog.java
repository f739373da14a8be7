package dev.regent.agent.service.support;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Merges the logs of several programs and machines by time. */
public final class MergedLog {
  private static final Pattern TIME =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?(Z| ?[+-][\\d:]+| [A-Z]{3,5})");
  private static final DateTimeFormatter UTC =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private record Line(Instant at, String source, String text) {}

  private MergedLog() {}

  /**
   * Returns all lines with their time in UTC and their source. A line without a time directly
   * follows the line before it.
   *
   * @param logs the texts by the name of their source
   * @param parser reads a time with its zone, or throws a {@link DateTimeException}
   */
  public static String of(SortedMap<String, String> logs, Function<String, Instant> parser) {
    List<Line> lines = new ArrayList<>();
    logs.forEach((source, log) -> {
      Instant at =
          TIME.matcher(log)
              .results()
              .findFirst()
              .flatMap(first -> parse(first.group(), parser))
              .orElse(Instant.EPOCH);
      for (String line : log.lines().toList()) {
        Matcher time = TIME.matcher(line);
        Optional<Instant> own = time.lookingAt() ? parse(time.group(), parser) : Optional.empty();
        at = own.orElse(at);
        lines.add(
            new Line(at, source, own.isPresent() ? line.substring(time.end()).strip() : line));
      }
    });
    return lines.stream()
        .sorted(Comparator.comparing(Line::at))
        .map(line -> UTC.format(line.at()) + " " + line.source() + " " + line.text() + "\n")
        .collect(Collectors.joining());
  }

  private static Optional<Instant> parse(String text, Function<String, Instant> parser) {
    try {
      return Optional.of(parser.apply(text));
    } catch (DateTimeException ambiguousZone) {
      return Optional.empty();
    }
  }
}
