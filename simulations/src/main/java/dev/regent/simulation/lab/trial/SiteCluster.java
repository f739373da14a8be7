package dev.regent.simulation.lab.trial;

import dev.regent.agent.cli.Main;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Rows;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The cluster of one of two sites, as its operator sees and controls it. */
record SiteCluster(LocalCluster cluster, LabHosts stage) {
  static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * Plans a secured cluster that retains little WAL, so that during a link failure the primary soon
   * removes WAL that the other site still needs.
   */
  static SiteCluster plan(LabHosts stage, ClusterDirectory place, String vip, Screen screen) {
    Topology all = stage.network().topology();
    Topology own = new Topology(all.id(), place.nodes().stream().map(all::host).toList());
    ClusterPlan usual = ClusterShape.usual().plan(own, place, stage.programs());
    SortedMap<String, String> settings = ClusterShape.settings();
    settings.put("max_slot_wal_keep_size", "128MB");
    settings.put("wal_keep_size", "64MB");
    ClusterPlan plan =
        new ClusterPlan(
            place,
            usual.programs(),
            usual.terms(),
            Optional.of(ClusterPlan.Vip.of(vip, Topology.DEVICE)),
            usual.nodes(),
            settings,
            usual.clients(),
            List.of(),
            true,
            List.of());
    return new SiteCluster(new LocalCluster(plan, screen::say), stage);
  }

  /** Returns the node on which the operator works, and which a site switchover targets. */
  NodeId head() {
    return cluster.servers().getFirst().node();
  }

  Server primary() {
    NodeId node =
        Await.some(
            LIMIT,
            "a primary among " + cluster.nodes(),
            () -> cluster.status().flatMap(ClusterStatus::primary));
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the commits that this site acknowledged. */
  List<Commit> own(List<Commit> commits) {
    return commits.stream().filter(one -> cluster.nodes().contains(one.where().node())).toList();
  }

  boolean isStandby() {
    return status().phase().equals("standby");
  }

  ClusterStatus status() {
    return Await.some(LIMIT, "a majority of " + cluster.nodes(), cluster::status);
  }

  /**
   * Waits until this site reports that it is a redundant standby site, and its servers have
   * replayed the active site's current WAL.
   */
  void awaitFollowing(SiteCluster active) {
    Await.until(LIMIT, cluster.nodes() + " follow", () -> isStandby() && status().redundant());
    String query = "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(active.position());
    Await.until(LIMIT, cluster.nodes() + " catch up", () -> allSay(query));
  }

  boolean allSay(String query) {
    return cluster.servers().stream().allMatch(server -> says(server, query));
  }

  private boolean says(Server server, String query) {
    try (Sql sql = Sql.open(server.endpoint(), cluster.superuser(), Sql.Patience.USUAL)) {
      return sql.isTrue(query);
    } catch (SQLException notYet) {
      return false;
    }
  }

  Lsn position() {
    return Lsn.parse(sql("SELECT pg_current_wal_flush_lsn()"));
  }

  /** Runs the statements on the primary, and returns the value of the last, which is a query. */
  String sql(String... statements) {
    List<String> all = List.of(statements);
    try (Sql sql = Sql.at(primary(), cluster.superuser(), Sql.Patience.LONG)) {
      for (String statement : all.subList(0, all.size() - 1)) {
        sql.run(statement);
      }
      return sql.value(all.getLast());
    } catch (SQLException failed) {
      throw new DrillFailed("%s: %s".formatted(all, failed.getMessage()), failed);
    }
  }

  Map<Integer, BitSet> rows(Server server) {
    try {
      return Rows.of(server, cluster.client());
    } catch (SQLException failed) {
      throw new DrillFailed("cannot read %s: %s".formatted(server.node(), failed), failed);
    }
  }

  List<NodeId> vipHolders() {
    String vip = cluster.plan().vip().orElseThrow().addresses().getFirst();
    return cluster.nodes().stream()
        .filter(node -> stage.run(node, Topology.words("ip -br addr"), "").contains(vip))
        .toList();
  }

  /**
   * Counts the data nodes whose previous data directory, which Regent kept when it reinitialized
   * the node, contains this file.
   */
  long keeping(String file) {
    return cluster.servers().stream()
        .map(server -> server.dataDirectory().resolveSibling("data.regent_kept").resolve(file))
        .filter(Files::exists)
        .count();
  }

  CommandAnswer ask(String command, Map<String, Object> fields) {
    return cluster.ask(head(), command, fields);
  }

  /** Runs a command as root on a data node, and returns its output. */
  String order(String words) {
    NodePlan node = cluster.plan().node(head());
    List<String> main = new ArrayList<>(Topology.words(Main.class.getName() + " " + words));
    main.addAll(List.of("--config", node.files().configuration().toString()));
    return Shell.run(
        "regent " + words,
        DaemonCommand.own(Optional.empty()).of(node.network(), List.of(), main),
        "",
        LIMIT);
  }

  /** Powers off all nodes at once, so that none reacts to the failure of another. */
  void powerOff() {
    cluster.nodes().forEach(node -> cluster.control(node).hold());
    cluster.nodes().forEach(node -> stage.network().freeze(node.name()));
    for (NodeId node : cluster.nodes()) {
      stage.setCarrier(node, false);
      stage.killAll(node);
      stage.forgetVip(node);
    }
  }

  void powerOn() {
    cluster.nodes().forEach(node -> stage.setCarrier(node, true));
    cluster.nodes().forEach(node -> cluster.control(node).release());
  }
}
