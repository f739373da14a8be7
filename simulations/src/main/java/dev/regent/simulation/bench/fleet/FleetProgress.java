package dev.regent.simulation.bench.fleet;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress line that the process with the simulated nodes prints regularly.
 *
 * @param ready the number of redundant database clusters, before the fault
 * @param moved the number of database clusters whose new primary has acknowledged a write
 * @param firstMs the time from the fault until the first of those writes, or 0 if there is none;
 *     {@code medianMs} and {@code lastMs} are analogous
 * @param lagMs the most by which the simulation fell behind real time. Before the fault, it covers
 *     the time since the previous line, and afterward the time since the fault.
 */
record FleetProgress(int ready, int moved, long firstMs, long medianMs, long lastMs, long lagMs) {
  private static final Pattern LINE =
      Pattern.compile(
          "ready (\\d+) moved (\\d+) first (\\d+) median (\\d+) last (\\d+) lag (\\d+)");

  String line() {
    return "ready %d moved %d first %d median %d last %d lag %d"
        .formatted(ready, moved, firstMs, medianMs, lastMs, lagMs);
  }

  /** Parses a progress line. Returns empty for any other line. */
  static Optional<FleetProgress> parse(String line) {
    Matcher matcher = LINE.matcher(line.strip());
    return matcher.matches()
        ? Optional.of(
            new FleetProgress(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Long.parseLong(matcher.group(3)),
                Long.parseLong(matcher.group(4)),
                Long.parseLong(matcher.group(5)),
                Long.parseLong(matcher.group(6))))
        : Optional.empty();
  }
}
