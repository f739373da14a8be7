package dev.regent.simulation.lab.trial;

import dev.regent.agent.cli.Main;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.lab.trial.ChangeImpact.Effect;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes a running cluster until both original data nodes are replaced, while clients write. */
public final class ChangeTrial {
  private final Lab lab;
  private final LocalCluster cluster;
  private final Screen screen;
  private final CommandsUnderLoad load;

  private ChangeTrial(Lab lab, Screen screen, CommandsUnderLoad load) {
    this.lab = lab;
    this.cluster = lab.cluster();
    this.screen = screen;
    this.load = load;
  }

  /**
   * Returns a cluster of two data nodes, a witness and two spare nodes, with asynchronous
   * replication.
   */
  public static ClusterShape shape(Profile profile) {
    ClusterShape usual = ClusterShape.usual();
    return new ClusterShape(
        usual.dataNodes(),
        usual.witnesses(),
        List.of(new NodeId("c"), new NodeId("d")),
        new ClusterPlan.Terms(profile, ProtectionMode.PERFORMANCE, 1, List.of(), false),
        ClusterShape.Disk.SHARED,
        ClusterShape.Zones.NONE);
  }

  /** Runs the trial, prints each change's effect on clients, and returns an exit code. */
  public static int run(Lab lab, Screen screen) {
    return CommandsUnderLoad.run(
        lab, screen, load -> new ChangeTrial(lab, screen, load).changeAll());
  }

  private void changeAll() {
    Scene before = Scene.of(cluster);
    NodeId last = before.primary().node();
    List<NodeId> spares = lab.shape().spares();
    for (MembershipChange change :
        MembershipChange.all(last, before.standby().node(), spares.getFirst(), spares.getLast())) {
      Effect effect = change.primary().equals(last) ? Effect.NONE : Effect.HANDS_OVER;
      Runnable give = () -> load.give(change.order(), effect, () -> carryOut(change));
      switch (effect) {
        case NONE -> withinOneTransaction(change, give);
        case HANDS_OVER -> give.run();
      }
      last = change.primary();
    }
    checkSetting();
  }

  /** Requires that a transaction which began on the primary before the change commits after it. */
  private void withinOneTransaction(MembershipChange change, Runnable give) {
    try (Sql sql = Sql.at(Scene.of(cluster).primary(), cluster.client(), Sql.Patience.LONG)) {
      sql.run("BEGIN");
      sql.run("CREATE TEMPORARY TABLE held ()");
      give.run();
      sql.run("COMMIT");
    } catch (SQLException failed) {
      throw new DrillFailed(
          "a transaction did not survive %s: %s".formatted(change.order(), failed.getMessage()),
          failed);
    }
  }

  private void carryOut(MembershipChange change) {
    screen.lines(order(change.order()));
    Await.until(
        CommandsUnderLoad.LIMIT,
        "the cluster has completed " + change.order(),
        () ->
            cluster
                .status()
                .filter(status -> change.isDone(status, lab.shape().witnesses()))
                .isPresent());
  }

  /**
   * Checks that every server runs with the {@code max_connections} that the trial set before it
   * restarted them.
   */
  private void checkSetting() {
    Scene scene = Scene.of(cluster);
    Stream.concat(Stream.of(scene.primary()), scene.standbys().stream())
        .forEach(server -> {
          String has = connections(scene, server);
          if (!has.equals(Integer.toString(MembershipChange.CONNECTIONS))) {
            throw new DrillFailed("max_connections is %s on %s".formatted(has, server.node()));
          }
        });
  }

  private static String connections(Scene scene, Server server) {
    try (Sql sql = scene.superuser(server)) {
      return sql.value("SHOW max_connections");
    } catch (SQLException failed) {
      throw new DrillFailed("cannot ask %s: %s".formatted(server.node(), failed), failed);
    }
  }

  /** Runs a command through the command line, on a client's host. */
  private String order(String words) {
    // This node stays in the cluster, so its key stays valid.
    NodePlan own = cluster.plan().node(lab.shape().spares().getFirst());
    List<String> main =
        Stream.of(
                Stream.of(Main.class.getName()),
                Topology.words(words).stream(),
                Stream.of("--config", own.files().configuration().toString()))
            .flatMap(part -> part)
            .toList();
    return Shell.run(
        "regent " + words,
        DaemonCommand.own(Optional.empty()).of(Optional.empty(), List.of(), main),
        "",
        CommandsUnderLoad.LIMIT);
  }
}
