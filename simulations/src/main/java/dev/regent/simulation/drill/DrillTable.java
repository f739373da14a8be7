package dev.regent.simulation.drill;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Formats results as a table with a line for each drill, and medians for repeated faults. */
public final class DrillTable {
  private static final String FORMAT = "%-32s %-10s %10s %9s %6s  %-9s %12s  %s%n";

  private DrillTable() {}

  public static String header() {
    return FORMAT.formatted(
        "FAULT", "LOAD", "OUTAGE ms", "BOTH ms", "LOST", "PRIMARY", "REDUNDANT ms", "RESULT");
  }

  public static String line(DrillResult result) {
    return FORMAT.formatted(
        label(result.fault(), result.variant()),
        result.load(),
        result.outageMs(),
        result.dualWritableMs(),
        result.lostAckedWrites() < 0 ? "?" : result.lostAckedWrites(),
        result.oldPrimary() + " > " + result.newPrimary(),
        result.redundantAfterMs().map(String::valueOf).orElse("never"),
        result.isPassed() ? "ok" : "FAILED " + String.join("; ", result.problems()));
  }

  /** Returns the medians of the faults that ran more than once, or an empty string if none did. */
  public static String medians(List<DrillResult> results) {
    Map<String, List<DrillResult>> byFault =
        results.stream()
            .collect(
                Collectors.groupingBy(DrillResult::fault, LinkedHashMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    byFault.forEach((fault, all) -> {
      if (all.size() > 1) {
        lines.add(median(fault, all));
      }
    });
    return lines.isEmpty()
        ? ""
        : Stream.concat(
                Stream.of(
                    "%-32s %10s %21s  %s%n"
                        .formatted("MEDIANS", "OUTAGE ms", "REDUNDANT ms", "DRILLS")),
                lines.stream())
            .collect(Collectors.joining());
  }

  private static String median(String fault, List<DrillResult> all) {
    return "%-32s %10d %21d  %d%n"
        .formatted(
            fault,
            median(all.stream().mapToLong(DrillResult::outageMs)),
            median(
                all.stream()
                    .map(DrillResult::redundantAfterMs)
                    .flatMap(Optional::stream)
                    .mapToLong(Long::longValue)),
            all.size());
  }

  /** Returns the median, or 0 if there are no values. */
  static long median(LongStream values) {
    long[] sorted = values.sorted().toArray();
    int middle = sorted.length / 2;
    if (sorted.length == 0) {
      return 0;
    }
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  static String label(String fault, String variant) {
    return variant.isEmpty() ? fault : "%s (%s)".formatted(fault, variant);
  }
}
