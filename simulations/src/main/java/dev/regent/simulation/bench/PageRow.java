package dev.regent.simulation.bench;

import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One row of the benchmark page: a fault, with the default or with the shortest timings. */
record PageRow(String fault, boolean shortest) {
  private static final Map<String, String> TITLES =
      Map.ofEntries(
          Map.entry("postmaster-killed", "PostgreSQL crashes on the primary"),
          Map.entry("switchover", "Planned switchover"),
          Map.entry("node-killed", "The primary's machine crashes"),
          Map.entry("cable-pulled", "The primary's network link goes down"),
          Map.entry("daemon-frozen", "The daemon on the primary hangs"),
          Map.entry("replication-cut", "The data nodes cannot reach each other"),
          Map.entry("witness-killed", "The third machine crashes"),
          Map.entry("data-disk-stalled", "The primary's disk stalls"),
          Map.entry("daemon-killed", "The daemon on the primary is killed"),
          Map.entry("daemons-killed", "All daemons are killed"),
          Map.entry("all-restarted", "All three machines restart"),
          Map.entry("replay-conflict", "PostgreSQL crashes while a query blocks replay"));
  private static final Map<PageRow, Duration> TARGETS =
      Map.of(
          new PageRow("postmaster-killed", false), Duration.ofMillis(300),
          new PageRow("switchover", false), Duration.ofMillis(350),
          new PageRow("data-disk-stalled", false), Duration.ofSeconds(5),
          new PageRow("daemon-killed", false), Duration.ofMillis(300),
          new PageRow("daemons-killed", false), Duration.ofMillis(300),
          new PageRow("all-restarted", false), Duration.ofSeconds(7),
          new PageRow("node-killed", true), Duration.ofMillis(900),
          new PageRow("cable-pulled", true), Duration.ofMillis(900));

  static PageRow of(RunOutcome run) {
    return new PageRow(run.fault(), run.settings().equals(Level.LAN.id()));
  }

  String title() {
    return "%s (`%s`)%s".formatted(TITLES.get(fault), fault, shortest ? ", shortest timings" : "");
  }

  /** Returns the median outage that Regent aims for, if it has a target for this row. */
  Optional<Duration> target() {
    return Optional.ofNullable(TARGETS.get(this));
  }

  /** Returns the runs of one product. */
  List<RunOutcome> runs(Report report, String product) {
    return report.outcomes().stream()
        .filter(run -> run.system().equals(product) && of(run).equals(this))
        .toList();
  }
}
