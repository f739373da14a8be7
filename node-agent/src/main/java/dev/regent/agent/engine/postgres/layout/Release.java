package dev.regent.agent.engine.postgres.layout;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of PostgreSQL. A beta or a release candidate has the minor number 0. */
public record Release(int major, int minor) {
  private static final Pattern OUTPUT =
      Pattern.compile("\\(PostgreSQL\\) (\\d{1,4})(?:\\.(\\d{1,4}))?");

  /** The fixes in PostgreSQL's release notes that matter to Regent, oldest first. */
  private static final List<Fix> FIXES =
      List.of(
          new Fix(
              "commits that skip the synchronous standby just after a start",
              Map.of(13, 21, 14, 18, 15, 13, 16, 9, 17, 5)),
          new Fix(
              "checkpoints that remove a slot's WAL too early",
              Map.of(13, 22, 14, 19, 15, 14, 16, 10, 17, 6)),
          new Fix(
              "standbys that crash on the WAL of an older minor release",
              Map.of(14, 23, 15, 18, 16, 14, 17, 10, 18, 4)),
          new Fix(
              "cascading standbys that cannot reconnect after reading the archive",
              Map.of(14, 24, 15, 19, 16, 15, 17, 11, 18, 6)),
          new Fix(
              "unlogged sequences that are corrupt after a promotion",
              Map.of(15, 19, 16, 15, 17, 11, 18, 6)),
          new Fix("standbys that accept connections before they are consistent", Map.of(18, 6)),
          new Fix(
              "data that a parallel pg_dump on a standby can corrupt",
              Map.of(14, 25, 15, 20, 16, 16, 17, 12, 18, 7)));

  /** A fault, and the first minor release without it in each major version. */
  private record Fix(String fault, Map<Integer, Integer> since) {}

  /** Reads what one of PostgreSQL's programs prints for {@code --version}. */
  public static Optional<Release> in(String output) {
    Matcher found = OUTPUT.matcher(output);
    return found.find()
        ? Optional.of(
            new Release(
                Integer.parseInt(found.group(1)),
                Integer.parseInt(Objects.requireNonNullElse(found.group(2), "0"))))
        : Optional.empty();
  }

  /** Reads a value of {@code server_version_num}, such as 170002. */
  public static Optional<Release> ofNumber(String text) {
    return Optional.of(text.strip())
        .filter(number -> number.matches("[0-9]{6}"))
        .map(Integer::parseInt)
        .map(number -> new Release(number / 10_000, number % 10_000));
  }

  public int number() {
    return major * 10_000 + minor;
  }

  /** Returns whether this is an earlier minor release of the same major version. */
  public boolean isOlderThan(Release other) {
    return major == other.major && minor < other.minor;
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }

  /** Names the fixes that this release lacks, and the first release that has them all. */
  public Optional<String> warning() {
    List<Fix> missing =
        FIXES.stream().filter(fix -> minor < fix.since().getOrDefault(major, 0)).toList();
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "PostgreSQL %d.%d lacks the fixes for %s; update it to %1$d.%d or later"
            .formatted(
                major,
                minor,
                String.join(", and for ", missing.stream().map(Fix::fault).toList()),
                missing.getLast().since().get(major)));
  }
}
