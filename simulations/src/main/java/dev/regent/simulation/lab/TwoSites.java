package dev.regent.simulation.lab;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.CannotStart;
import dev.regent.simulation.demo.CellPlace;
import dev.regent.simulation.demo.DemoCell;
import dev.regent.simulation.demo.DemoPlan;
import dev.regent.simulation.demo.Screen;
import dev.regent.simulation.demo.SecondSite;
import dev.regent.simulation.drill.Await;
import dev.regent.simulation.drill.DrillFailed;
import dev.regent.simulation.drill.Probes;
import dev.regent.simulation.drill.Server;
import dev.regent.simulation.drill.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Two cells and the link between them. Clients reach both, whatever happens to the link. */
record TwoSites(Stage stage, SiteCell first, SiteCell second) {
  private static final String SECOND_VIP = "192.0.2.101/24";
  private static final Duration BEAT = Duration.ofMillis(100);

  static Topology topology(String id) {
    return Topology.of(
        id,
        Stream.of("a", "b", "c", "d").map(NodeId::new).toList(),
        Stream.of("w", "v").map(NodeId::new).toList());
  }

  /** On a stage with that {@link #topology}; nothing runs yet. */
  static TwoSites plan(Stage stage, Screen screen) {
    Path root = stage.place().root();
    return new TwoSites(
        stage,
        SiteCell.plan(stage, new CellPlace(root, List.of("a", "b", "w")), Topology.vip(), screen),
        SiteCell.plan(
            stage,
            new CellPlace(root.resolve("second"), List.of("c", "d", "v")),
            SECOND_VIP,
            screen));
  }

  /** Returns when the first serves and the second follows. */
  void start() {
    stage.endFirst(() -> both().forEach(site -> site.cell().close()));
    mendLink();
    try {
      first.cell().start(true);
      first.cell().awaitReady();
      SecondSite.start(first.cell(), second.cell(), SiteCell.LIMIT);
    } catch (IOException failed) {
      throw new CannotStart("a file of the lab: " + failed.getMessage(), failed);
    }
    second.awaitFollowing(first);
  }

  List<SiteCell> both() {
    return List.of(first, second);
  }

  SiteCell other(SiteCell site) {
    return site.equals(first) ? second : first;
  }

  void cutLink() {
    drop(Traffic.ALL);
  }

  /** The daemons' ports stay closed: the sites are to do without them. */
  void mendLink() {
    drop(Traffic.CONTROL);
  }

  private void drop(Traffic traffic) {
    List<Way> link = new ArrayList<>();
    for (NodeId here : first.cell().nodes()) {
      second.cell().nodes().forEach(there -> link.addAll(Way.both(here.name(), there.name())));
    }
    stage.network().apply(Cuts.NONE.cut(link, traffic));
  }

  /** A client that knows all servers of both, and a writer beside each of them. */
  Probes probes(int number) {
    List<Server> all = both().stream().flatMap(site -> site.cell().servers().stream()).toList();
    return Probes.start(
        new Probes.Places(all, first.cell().client(), stage.clientThreads(), stage::threads, BEAT),
        number);
  }

  /** The second site's greatest replay lag in ten seconds of pgbench at the first. */
  Duration lagUnderLoad() {
    pgbench("--initialize");
    second.awaitFollowing(first);
    // A thread that begins here is on this host, unlike one of a pool.
    var load = CompletableFuture.runAsync(() -> pgbench("--time=10"), Thread.ofPlatform()::start);
    String query =
        "SELECT ceil(1000 * extract(epoch FROM max(replay_lag))) FROM pg_stat_replication"
            + " WHERE application_name IN ('c', 'd')";
    List<String> seen = new ArrayList<>();
    try (Sql sql = Sql.at(first.primary(), first.cell().superuser(), Sql.Patience.LONG)) {
      while (!Await.holds(BEAT, load::isDone)) {
        seen.add(sql.value(query));
      }
      load.join();
    } catch (SQLException | CompletionException failed) {
      throw new DrillFailed("under pgbench: " + failed.getMessage(), failed);
    }
    return seen.stream()
        .filter(millis -> !millis.isEmpty())
        .map(millis -> Duration.ofMillis(Long.parseLong(millis)))
        .max(Duration::compareTo)
        .orElseThrow(() -> new DrillFailed("the second site did not stream under pgbench"));
  }

  private void pgbench(String option) {
    DemoCell cell = first.cell();
    String to =
        "host=%s dbname=%s user=%s passfile='%s'"
            .formatted(Topology.VIP, DemoPlan.DATABASE, cell.client().user(), cell.plan().pgpass());
    String program = cell.programs().directory().resolve("pgbench").toString();
    Shell.run("pgbench " + option, List.of(program, option, to), "", SiteCell.LIMIT);
  }
}
