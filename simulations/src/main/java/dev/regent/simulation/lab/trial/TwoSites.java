package dev.regent.simulation.lab.trial;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.SecondSite;
import dev.regent.simulation.harness.hosts.Cuts;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.hosts.Traffic;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.Probes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Two clusters and the link between them. Clients reach both, whatever happens to the link. */
public record TwoSites(LabHosts stage, SiteCluster first, SiteCluster second) {
  private static final String SECOND_VIP = "192.0.2.101/24";
  private static final Duration BEAT = Duration.ofMillis(100);

  public static Topology topology(String id) {
    return Topology.of(
        id,
        Stream.of("a", "b", "c", "d").map(NodeId::new).toList(),
        Stream.of("w", "v").map(NodeId::new).toList());
  }

  /** Plans both sites on hosts with the {@link #topology}, without starting anything. */
  static TwoSites plan(LabHosts stage, Screen screen) {
    Path root = stage.place().root();
    return new TwoSites(
        stage,
        SiteCluster.plan(
            stage, new ClusterDirectory(root, List.of("a", "b", "w")), Topology.vip(), screen),
        SiteCluster.plan(
            stage,
            new ClusterDirectory(root.resolve("second"), List.of("c", "d", "v")),
            SECOND_VIP,
            screen));
  }

  /** Starts both sites, and returns when the first serves and the second follows. */
  void start() {
    stage.endFirst(() -> both().forEach(site -> site.cluster().close()));
    mendLink();
    try {
      first.cluster().start(true);
      first.cluster().awaitReady();
      SecondSite.start(first.cluster(), second.cluster(), SiteCluster.LIMIT);
    } catch (IOException failed) {
      throw new CannotStart("cannot use the lab's files: " + failed.getMessage(), failed);
    }
    second.awaitFollowing(first);
  }

  List<SiteCluster> both() {
    return List.of(first, second);
  }

  SiteCluster other(SiteCluster site) {
    return site.equals(first) ? second : first;
  }

  void cutLink() {
    drop(Traffic.ALL);
  }

  /**
   * Restores the link, except for the ports on which daemons and guards talk to each other. Those
   * stay blocked, to prove that two sites do not need them between each other.
   */
  void mendLink() {
    drop(Traffic.CONTROL);
  }

  private void drop(Traffic traffic) {
    List<Direction> link = new ArrayList<>();
    for (NodeId here : first.cluster().nodes()) {
      second
          .cluster()
          .nodes()
          .forEach(there -> link.addAll(Direction.both(here.name(), there.name())));
    }
    stage.network().apply(Cuts.NONE.cut(link, traffic));
  }

  /** Starts a client that knows all servers of both sites, and a local writer on each server. */
  Probes probes(int number) {
    List<Server> all = both().stream().flatMap(site -> site.cluster().servers().stream()).toList();
    return Probes.start(
        new Probes.Places(
            all, first.cluster().client(), stage.clientThreads(), stage::threads, BEAT),
        number);
  }

  /** Returns the second site's highest replay lag during ten seconds of pgbench on the first. */
  Duration lagUnderLoad() {
    pgbench("--initialize");
    second.awaitFollowing(first);
    // The caller runs in a client host's network namespace. A new thread inherits that namespace,
    // whereas a pool's thread may be in another one.
    var load = CompletableFuture.runAsync(() -> pgbench("--time=10"), Thread.ofPlatform()::start);
    String query =
        "SELECT ceil(1000 * extract(epoch FROM max(replay_lag))) FROM pg_stat_replication"
            + " WHERE application_name IN ('c', 'd')";
    List<String> seen = new ArrayList<>();
    try (Sql sql = Sql.at(first.primary(), first.cluster().superuser(), Sql.Patience.LONG)) {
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
    LocalCluster cluster = first.cluster();
    String to =
        "host=%s dbname=%s user=%s passfile='%s'"
            .formatted(
                Topology.VIP,
                ClusterPlan.DATABASE,
                cluster.client().user(),
                cluster.plan().pgpass());
    String program = cluster.programs().directory().resolve("pgbench").toString();
    Shell.run("pgbench " + option, List.of(program, option, to), "", SiteCluster.LIMIT);
  }
}
