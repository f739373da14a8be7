package dev.regent.simulation.bench;

import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.cost.IdleUsage;
import dev.regent.simulation.bench.report.MarkdownReport;
import dev.regent.simulation.bench.report.PageTemplate;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.bench.report.Spread;
import dev.regent.simulation.bench.run.BenchFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The manual's benchmark page. Its fields are those of {@code results.json}, and its fixed text is
 * the resource {@code bench/page.md}.
 *
 * @param usage the resource usage of each idle system, by {@link #usageKey}
 * @param idleSeconds how long the usage was measured
 */
public record BenchmarkPage(Report failover, SortedMap<String, IdleUsage> usage, long idleSeconds) {
  private static final String REGENT = Product.REGENT.id();
  private static final String PATRONI = Product.PATRONI.id();
  private static final String NOT_MEASURED = "not measured";

  public BenchmarkPage {
    usage = new TreeMap<>(usage);
  }

  /** Returns the whole page. */
  String markdown() {
    Map<String, String> values = PageTemplate.conditions(failover.machine(), failover.versions());
    values.put("outages", outages());
    values.put("safety", safety(REGENT, "Regent") + " " + safety(PATRONI, "Patroni"));
    values.put("problems", problems());
    values.put("usage", usageRows());
    values.put("idle", Long.toString(idleSeconds));
    values.put("omitted", omitted());
    return PageTemplate.fill("page.md", values);
  }

  /** Returns the key of a system in {@link #usage}. */
  static String usageKey(String product, Level level) {
    return level == Level.DEFAULT ? product : product + " " + level.id();
  }

  /** Returns the client outage, or nothing if no run was measured. */
  Optional<Spread> outage(String product, PageRow row) {
    return Spread.of(
        measured(row.runs(failover, product)).map(RunOutcome.Measured::outageMs).toList());
  }

  private static Stream<RunOutcome.Measured> measured(List<RunOutcome> runs) {
    return runs.stream().flatMap(run -> run.measured().stream());
  }

  private List<String> faults() {
    return failover.outcomes().stream().map(RunOutcome::fault).distinct().toList();
  }

  private String outages() {
    return failover.outcomes().stream()
        .map(PageRow::of)
        .distinct()
        .map(
            row -> "| %s | %s | %s |".formatted(row.title(), cell(REGENT, row), cell(PATRONI, row)))
        .collect(Collectors.joining("\n"));
  }

  private String cell(String product, PageRow row) {
    long runs = measured(row.runs(failover, product)).count();
    return outage(product, row)
        .map(spread -> "%s in %s".formatted(spread.text(), count(runs, "run")))
        .orElse(NOT_MEASURED);
  }

  private String safety(String product, String name) {
    List<RunOutcome.Measured> runs =
        measured(failover.outcomes().stream().filter(run -> run.system().equals(product)).toList())
            .toList();
    if (runs.isEmpty()) {
      return name + " was not measured.";
    }
    long lost = runs.stream().mapToLong(run -> Math.max(0, run.lost())).sum();
    long unchecked = runs.stream().filter(run -> run.lost() < 0).count();
    long both = runs.stream().mapToLong(RunOutcome.Measured::bothWritableMs).max().orElse(0);
    return "%s lost %s%s, and %s."
        .formatted(
            name,
            lost == 0
                ? "no acknowledged commit"
                : "**%s**".formatted(count(lost, "acknowledged commit")),
            unchecked == 0
                ? ""
                : " (**%s could not be checked**)".formatted(count(unchecked, "run")),
            both == 0
                ? "never had two writable servers"
                : "had **two writable servers for %s s**".formatted(Spread.seconds(both)));
  }

  private String problems() {
    List<String> lines = new ArrayList<>();
    for (RunOutcome run : failover.outcomes()) {
      String prefix =
          "- %s, `%s`%s, run %d: "
              .formatted(
                  run.system(),
                  run.fault(),
                  PageRow.of(run).shortest() ? ", shortest timings" : "",
                  run.run());
      run.problems().forEach(problem -> lines.add(prefix + problem));
      run.measured()
          .map(RunOutcome.Measured::standstillMs)
          .filter(stall -> stall >= MarkdownReport.DISTURBED_MS)
          .map(Spread::seconds)
          .ifPresent(stall ->
              lines.add(
                  prefix
                      + "the measuring process stalled for %s s, so this run's time is unreliable"
                          .formatted(stall)));
    }
    return lines.isEmpty()
        ? "Both systems became redundant again after every fault."
        : "These runs had problems:\n\n" + String.join("\n", lines);
  }

  private String usageRows() {
    return String.join(
        "\n",
        usageRow("Memory on all three hosts", "%.0f MiB", IdleUsage::memoryMib),
        usageRow("Memory on the third host alone", "%.0f MiB", IdleUsage::witnessMemoryMib),
        usageRow("CPU on all three hosts", "%.1f%% of a core", IdleUsage::cpuPercent),
        usageRow("Network traffic per host", "%.1f kB/s", IdleUsage::trafficKbPerSecond));
  }

  private String usageRow(String title, String format, Function<IdleUsage, Double> figure) {
    return Stream.of(Level.DEFAULT, Level.LAN)
        .flatMap(level -> Stream.of(usageKey(REGENT, level), usageKey(PATRONI, level)))
        .map(key ->
            Optional.ofNullable(usage.get(key))
                .map(idle -> String.format(Locale.ROOT, format, figure.apply(idle)))
                .orElse(NOT_MEASURED))
        .collect(Collectors.joining(" | ", "| " + title + " | ", " |"));
  }

  private String omitted() {
    String names =
        BenchFaults.names().stream()
            .filter(fault -> !faults().contains(fault))
            .map("`%s`"::formatted)
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? "The run included every fault."
        : "This page leaves out these faults: %s.".formatted(names);
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
