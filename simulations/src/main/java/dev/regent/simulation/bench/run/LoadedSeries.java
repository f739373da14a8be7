package dev.regent.simulation.bench.run;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.loaded.LoadedFault;
import dev.regent.simulation.bench.loaded.LoadedPlan;
import dev.regent.simulation.bench.loaded.LoadedRound;
import dev.regent.simulation.bench.loaded.Rejoining;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.SustainedLoad;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Injects a series of faults into one benchmarked system, such as Regent or Patroni, while pgbench
 * clients keep it under load without a pause. The series ends early if the system does not become
 * redundant again.
 */
public final class LoadedSeries {
  private static final long GIGA = 1_000_000_000L;

  private final LabHosts hosts;
  private final Product product;
  private final Contender system;
  private final LoadedPlan plan;
  private final Duration period;
  private final AcknowledgedRows promised = new AcknowledgedRows();
  private MonotonicTime redundantSince = ProbeClock.now();
  private int rounds;

  private LoadedSeries(LabHosts hosts, Product product, LoadedPlan plan) {
    this.hosts = hosts;
    this.product = product;
    this.system = LoadedPlan.system(product).on(hosts);
    this.plan = plan;
    this.period = Duration.ofSeconds(plan.seconds());
  }

  /**
   * Starts the system in a new lab, reports the result of each fault as soon as it is known, and
   * keeps the logs.
   *
   * @throws CannotStart if the system or its load cannot be started
   */
  public static void run(
      LabSetup site, Product product, LoadedPlan plan, Consumer<LoadedRound> results)
      throws IOException {
    LabHosts.with(
        site,
        hosts -> {
          LoadedSeries series = new LoadedSeries(hosts, product, plan);
          series.requireSpace();
          hosts.endFirst(() -> series.close(site));
          try (Load.Running _ = series.start(site.say())) {
            series.injectAll(results);
          }
          return series;
        });
  }

  /**
   * Stops the system and keeps its logs. This also runs after Ctrl-C, because the logs then show
   * why the series was stuck.
   */
  private void close(LabSetup site) {
    system.close();
    try {
      site.say().accept("logs: " + site.keepLogs(hosts.place().root(), product.id()));
    } catch (UncheckedIOException failed) {
      site.say().accept(String.valueOf(failed.getMessage()));
    }
  }

  private void requireSpace() {
    Path place = hosts.place().root();
    while (Files.notExists(place)) {
      place = place.resolve("..").normalize();
    }
    long free = place.toFile().getUsableSpace();
    if (free < plan.diskBytes()) {
      throw new CannotStart(
          "scale %d needs about %d GB in %s, but only %d GB are free; choose a smaller scale"
              .formatted(plan.scale(), Math.ceilDiv(plan.diskBytes(), GIGA), place, free / GIGA));
    }
  }

  private Load.Running start(Consumer<String> say) {
    say.accept("starting " + product.id());
    system.start();
    say.accept("filling pgbench's tables at scale " + plan.scale());
    try {
      Load.Running load =
          SustainedLoad.begin(RolesBeforeFault.of(hosts, system).loadPlace(), plan.scale());
      say.accept("the load has begun");
      redundantSince = ProbeClock.now();
      return load;
    } catch (SQLException failed) {
      throw new CannotStart("the load cannot begin: " + failed.getMessage(), failed);
    }
  }

  private void injectAll(Consumer<LoadedRound> results) {
    for (int run = 1; run <= plan.runs(); run++) {
      for (LoadedFault fault : plan.faults()) {
        List<String> problems = new ArrayList<>();
        Optional<LoadedRound.Figures> figures = Optional.empty();
        try {
          figures = inject(fault, problems);
        } catch (DrillFailed | SQLException | IOException failed) {
          problems.add(String.valueOf(failed.getMessage()));
        }
        results.accept(new LoadedRound(product, fault, run, figures, problems));
        if (figures.isEmpty()) {
          return;
        }
      }
    }
  }

  private Optional<LoadedRound.Figures> inject(LoadedFault fault, List<String> problems)
      throws SQLException, IOException {
    awaitPeriodSince(redundantSince);
    BenchRound.awaitCalm(system);
    RolesBeforeFault roles = RolesBeforeFault.of(hosts, system);
    Server former = roles.primary();
    String label = backupLabel(former);
    BenchRound.Plan round =
        new BenchRound.Plan(trouble(fault), Load.none(), Level.DEFAULT, ++rounds);
    BenchRound.Result result =
        BenchRound.runUnderLoad(roles, round, promised, plan.redundancyLimit());
    RunOutcome.Measured measured = result.measured();
    problems.addAll(result.problems());
    problems.addAll(violations(measured));
    if (measured.redundantAfterMs().isEmpty()) {
      return Optional.empty();
    }
    long redundantMs = measured.redundantAfterMs().get();
    redundantSince = result.struck().plus(Duration.ofMillis(redundantMs));
    awaitPeriodSince(result.struck());
    Instant struck = Instant.now().minus(ProbeClock.now().since(result.struck()));
    Server primary = RolesBeforeFault.of(hosts, system).primary();
    return Optional.of(
        new LoadedRound.Figures(
            measured.outageMs(),
            redundantMs,
            redundantSince.since(result.healed()).toMillis(),
            Rejoining.of(label, backupLabel(former)),
            throughput(primary, struck.minus(period)),
            throughput(primary, struck),
            promised.count()));
  }

  private static BenchFault trouble(LoadedFault fault) {
    return switch (fault) {
      case SWITCHOVER -> BenchFaults.named("switchover");
      case MACHINE_LOST -> BenchFaults.machineLost();
    };
  }

  private static List<String> violations(RunOutcome.Measured measured) {
    List<String> found = new ArrayList<>();
    if (measured.lost() > 0) {
      found.add("%d acknowledged rows are missing".formatted(measured.lost()));
    }
    if (measured.bothWritableMs() > 0) {
      found.add("both servers were writable for %d ms".formatted(measured.bothWritableMs()));
    }
    if (!measured.moved()) {
      found.add("the primary did not change");
    }
    return found;
  }

  private void awaitPeriodSince(MonotonicTime start) {
    var _ = Await.holds(period, () -> ProbeClock.now().isAtLeast(start.plus(period)));
  }

  private long throughput(Server primary, Instant from) throws SQLException {
    return SustainedLoad.transactions(primary, system.client(), from, period) / plan.seconds();
  }

  private static String backupLabel(Server server) throws IOException {
    Path file = server.dataDirectory().resolve("backup_label.old");
    return Files.exists(file) ? Files.readString(file) : "";
  }
}
