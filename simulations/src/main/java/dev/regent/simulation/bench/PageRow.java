package dev.regent.simulation.bench;

import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import java.util.List;
import java.util.Map;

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

  static PageRow of(RunOutcome run) {
    return new PageRow(run.fault(), run.settings().equals(Level.LAN.id()));
  }

  String title() {
    return "%s (`%s`)%s".formatted(TITLES.get(fault), fault, shortest ? ", shortest timings" : "");
  }

  /** Returns the runs of one product. */
  List<RunOutcome> runs(Report report, String product) {
    return report.outcomes().stream()
        .filter(run -> run.system().equals(product) && of(run).equals(this))
        .toList();
  }
}
