package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.PeerPackages;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.ProgramVersions;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.bench.cost.IdleUsage;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.report.JsonReport;
import dev.regent.simulation.bench.report.MarkdownReport;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.bench.run.BenchFaults;
import dev.regent.simulation.bench.run.Benchmark;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** {@code regent bench page}: the one run from which the manual's benchmark page is generated. */
final class PageSession {
  private static final String FAULTS =
      "node-killed,cable-pulled,data-disk-stalled,daemon-killed,daemons-killed";

  /** The faults whose outage is mostly the wait for a timer. */
  private static final Set<String> TIMED_OUT = Set.of("node-killed", "cable-pulled");

  private static final Set<PageRow> REPEATED =
      Set.of(new PageRow("data-disk-stalled", false), new PageRow("cable-pulled", true));

  private static final List<Product> PRODUCTS = List.of(Product.REGENT, Product.PATRONI);

  /** Patroni 3.0.2, which Debian 12 has, can lose commits after a partition. */
  private static final Pattern OLD_PATRONI = Pattern.compile("patroni [0-3]\\..*");

  private final BenchPlace place;
  private final List<String> faults;
  private final long runs;
  private final Duration rest;
  private final SortedMap<String, IdleUsage> usage = new TreeMap<>();
  private Report report;

  PageSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong, IOException {
    this.faults = BenchPlan.faults(words, FAULTS);
    this.runs = words.between("--runs", 5, 1, 100);
    this.rest = Duration.ofSeconds(words.between("--rest", 30, 10, 3600));
    this.place = BenchPlace.of(words, terminal, "results");
    this.report =
        new Report(
            BenchMachine.facts(), providePatroni(place), new TreeMap<>(), List.of(), List.of());
  }

  /** Installs Patroni if necessary, and returns the versions of the programs. */
  static SortedMap<String, String> providePatroni(BenchPlace place) {
    LabHosts.check();
    PeerPackages.provide(PRODUCTS, place.screen()::say);
    Path binaries = new PostgresInstallation(place.screen()::say).find().directory();
    SortedMap<String, String> versions = ProgramVersions.of(PRODUCTS, binaries);
    String patroni = versions.getOrDefault(Product.PATRONI.id(), "");
    if (OLD_PATRONI.matcher(patroni).matches()) {
      throw new CannotStart(
          "the benchmark page needs Patroni 4 or later, but this machine has %s; use Debian 13"
              .formatted(patroni));
    }
    return versions;
  }

  /**
   * Returns the faults to inject into one system, in order. A system with shortened timings gets
   * only the faults in {@link #TIMED_OUT}. Each fault is normally injected {@code runs} times. To
   * keep the benchmark short, a fault that lasts a minute is injected only once, unless the system
   * is Regent and {@link #REPEATED} lists that fault with those timings.
   */
  static List<FaultUnderLoad> strikes(ComparedSystem system, List<String> faults, long runs) {
    boolean shortest = system.level() != Level.DEFAULT;
    List<FaultUnderLoad> strikes = new ArrayList<>();
    for (long left = runs; left > 0; left--) {
      for (String fault : faults) {
        boolean isRepeated =
            system.product() == Product.REGENT && REPEATED.contains(new PageRow(fault, shortest));
        boolean isDue = left == 1 || isRepeated || !BenchFaults.isLasting(fault);
        if (isDue && (!shortest || TIMED_OUT.contains(fault))) {
          strikes.add(new FaultUnderLoad(fault, RunOutcome.NO_LOAD));
        }
      }
    }
    return strikes;
  }

  int run() throws IOException {
    var benchmark = new Benchmark(place.site(), (_, _, _) -> true, this::record, this::measureIdle);
    for (Product product : PRODUCTS) {
      for (Level level : List.of(Level.DEFAULT, Level.LAN)) {
        var system = new ComparedSystem(product, level, Replicated.SYNC);
        // All runs share one cluster, because starting it takes longer than most faults.
        benchmark.run(List.of(system), strikes(system, faults, runs), 1);
      }
    }
    place.screen().say("wrote " + place.out().resolve("README.md"));
    return report.isRegentWell() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private void measureIdle(LabHosts hosts, ComparedSystem system, Contender contender) {
    usage.computeIfAbsent(
        BenchmarkPage.usageKey(system.product().id(), system.level()),
        _ -> IdleUsage.measure(hosts, contender, rest));
  }

  /** Rewrites the page after each fault, so that an interrupted run keeps what it has measured. */
  private void record(RunOutcome outcome) {
    int earlier = PageRow.of(outcome).runs(report, outcome.system()).size();
    RunOutcome numbered = outcome.asRun(earlier + 1);
    place.screen().say(MarkdownReport.line(numbered));
    report = report.with(numbered);
    BenchmarkPage page = new BenchmarkPage(report, usage, rest.toSeconds());
    try {
      Files.createDirectories(place.out());
      Files.writeString(place.json(), JsonReport.of(page));
      Files.writeString(place.out().resolve("README.md"), page.markdown());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
