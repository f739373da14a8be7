package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.contender.Frontends;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.PeerPackages;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.ProgramVersions;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.bench.cost.ClusterCost;
import dev.regent.simulation.bench.cost.ClusterMeasurement;
import dev.regent.simulation.bench.cost.CostReport;
import dev.regent.simulation.bench.cost.CostTable;
import dev.regent.simulation.bench.fleet.FleetCost;
import dev.regent.simulation.bench.fleet.FleetMeasurement;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** One invocation of {@code regent bench cost}, with its results so far. */
final class CostSession {
  private static final ComparedSystem REGENT =
      new ComparedSystem(Product.REGENT, Level.DEFAULT, Replicated.SYNC);
  private static final ComparedSystem PATRONI =
      new ComparedSystem(Product.PATRONI, Level.DEFAULT, Replicated.SYNC);
  private static final String REGENT_NAME = "regent";
  private static final String PATRONI_NAME = "patroni + etcd + haproxy + keepalived";

  /** The witness gets a daemon's usual heap, plus more for many database clusters. */
  private static final int HEAP_MIB = 64;

  private static final int DATABASES_A_MIB = 5;

  private final CostPlan plan;
  private final BenchPlace place;
  private CostReport report;

  CostSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong, IOException {
    this.plan = CostPlan.of(words);
    this.place = BenchPlace.of(words, terminal, "cost");
    LabHosts.check();
    PostgresBinaries programs = new PostgresInstallation(place.site().say()).find();
    List<Product> products =
        plan.peers() ? List.of(Product.REGENT, Product.PATRONI) : List.of(Product.REGENT);
    PeerPackages.provide(products, place.site().say());
    SortedMap<String, String> versions = ProgramVersions.of(products, programs.directory());
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(REGENT_NAME, ProgramVersions.settings(REGENT));
    if (plan.peers()) {
      PeerPackages.provideFrontends(place.site().say());
      versions.putAll(ProgramVersions.ofFrontends());
      settings.put(PATRONI_NAME, ProgramVersions.settings(PATRONI));
    }
    settings.put("all servers", ProgramVersions.servers());
    this.report = new CostReport(BenchMachine.facts(), versions, settings, List.of(), List.of());
  }

  int run() throws IOException {
    for (int run = 1; run <= plan.runs(); run++) {
      if (plan.cluster()) {
        heard(cluster(REGENT, REGENT_NAME, run));
      }
      if (plan.peers()) {
        heard(cluster(PATRONI, PATRONI_NAME, run));
      }
      for (int databases : plan.databases()) {
        heard(fleet(databases, run));
      }
    }
    place.screen().print(CostTable.of(report));
    return report.isRegentMeasured() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private void heard(ClusterCost cluster) {
    place.screen().say(CostTable.line(cluster));
    report = report.with(cluster);
    place.keep(report.json(), CostTable.of(report));
  }

  private void heard(FleetCost fleet) {
    place.screen().say(CostTable.line(fleet));
    report = report.with(fleet);
    place.keep(report.json(), CostTable.of(report));
  }

  private ClusterCost cluster(ComparedSystem entry, String name, int run) throws IOException {
    var site = place.site();
    site.say().accept("run %d: %s".formatted(run, name));
    return LabHosts.with(site, stage -> cluster(stage, entry, name, run));
  }

  private ClusterCost cluster(LabHosts stage, ComparedSystem entry, String name, int run) {
    Contender contender = entry.on(stage);
    stage.endFirst(contender::close);
    try {
      contender.start();
      if (entry.product() == Product.PATRONI) {
        new Frontends(stage).start();
      }
      return ClusterMeasurement.of(
          stage, contender, new ClusterMeasurement.Subject(name, run), plan.rest());
    } catch (CannotStart | DrillFailed failed) {
      keepLogs(stage, "cost-%s-%d".formatted(entry.product().id(), run));
      return new ClusterCost(
          name, run, Optional.empty(), List.of(), List.of(String.valueOf(failed.getMessage())));
    }
  }

  private FleetCost fleet(int databases, int run) throws IOException {
    var site = place.site();
    site.say().accept("run %d: %d databases on one witness".formatted(run, databases));
    int heapMib = HEAP_MIB + databases / DATABASES_A_MIB;
    var order = new FleetMeasurement.Order(databases, run, heapMib, plan.rest());
    return LabHosts.with(site, stage -> fleet(stage, order));
  }

  private FleetCost fleet(LabHosts stage, FleetMeasurement.Order order) {
    try {
      FleetCost cost = FleetMeasurement.of(stage, order);
      if (!cost.problems().isEmpty()) {
        keepLogs(stage, "cost-fleet-%d-%d".formatted(order.databases(), order.run()));
      }
      return cost;
    } catch (CannotStart | DrillFailed failed) {
      keepLogs(stage, "cost-fleet-%d-%d".formatted(order.databases(), order.run()));
      return new FleetCost(
          order.databases(),
          order.run(),
          order.heapMib(),
          Optional.empty(),
          List.of(String.valueOf(failed.getMessage())));
    }
  }

  private void keepLogs(LabHosts stage, String name) {
    place.site().say().accept("logs: " + place.site().keepLogs(stage.place().root(), name));
  }
}
