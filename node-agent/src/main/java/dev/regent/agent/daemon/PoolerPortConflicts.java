package dev.regent.agent.daemon;

import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.upgrade.online.CopyServer;
import dev.regent.agent.tool.setup.InvitingMachine;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.pooler.PoolerPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds conflicts between the ports and address that a pooler is to use and those that the cluster
 * needs for other purposes. Testing which ports are in use would not suffice. It would miss the
 * port of a stopped server, and the ports that are open only during an operation such as a restore
 * or an upgrade.
 *
 * @param poolers supplies the pooler's settings, such as its ports and address, for each database
 *     cluster whose pooler is enabled
 */
record PoolerPortConflicts(
    ClusterSettings cluster, Function<DatabaseName, Optional<PoolerPlan>> poolers) {

  /**
   * Describes the first port that the pooler needs and that the cluster already uses on the host of
   * a data node. Call this only before the pooler is enabled, because its own ports count as used
   * afterward.
   */
  Optional<String> of(DatabaseName database, PoolerPlan plan) {
    Set<String> hosts =
        cluster.database(database).stream()
            .flatMap(one -> one.dataNodes().stream())
            .flatMap(data -> cluster.node(data.node()).stream())
            .map(NodeSettings::host)
            .collect(Collectors.toSet());
    return cluster.nodes().stream()
        .filter(node -> hosts.contains(node.host()))
        .flatMap(node -> conflicts(node, plan))
        .findFirst();
  }

  /** Describes another use that the cluster has for the address of a database cluster's pooler. */
  Optional<String> ofAddress(DatabaseName database, String address) {
    Map<String, String> uses = new HashMap<>();
    BiConsumer<String, String> note =
        (text, use) -> uses.put(IpAddresses.normalize(text.replaceFirst("/.*", "")), use);
    cluster.nodes().forEach(node -> note.accept(node.host(), "the address of " + node.id()));
    for (DatabaseSettings one : cluster.databases()) {
      one.dataNodes()
          .forEach(data -> note.accept(data.endpoint().host(), "the address of " + data.node()));
      for (VipSettings vip : one.vip().stream().toList()) {
        vip.addresses().forEach(text -> note.accept(text, "the VIP of " + one.name()));
        vip.readers().forEach(text -> note.accept(text, "the readers' address of " + one.name()));
      }
      poolers
          .apply(one.name())
          .flatMap(PoolerPlan::address)
          .filter(_ -> !one.name().equals(database))
          .ifPresent(text -> note.accept(text, "the pooler's address of " + one.name()));
    }
    return Optional.ofNullable(uses.get(IpAddresses.normalize(VipSettings.host(address))))
        .map(use -> "%s is %s; choose an unused address for the pooler".formatted(address, use));
  }

  private Stream<String> conflicts(NodeSettings node, PoolerPlan plan) {
    Map<Integer, String> uses = uses(node);
    return Stream.of(PoolerPort.values())
        .map(plan::port)
        .filter(uses::containsKey)
        .map(port ->
            "the pooler needs ports %d to %d, but %s uses port %d for %s; choose others with --port"
                .formatted(
                    plan.port(), plan.port(PoolerPort.READ), node.id(), port, uses.get(port)));
  }

  private Map<Integer, String> uses(NodeSettings node) {
    Map<Integer, String> uses = new HashMap<>();
    uses.put(InvitingMachine.PORT, "regent invite");
    uses.put(node.clusterPort(), "messages between the daemons");
    uses.put(ClusterSystem.membershipEndpoint(cluster, node).port(), "cluster membership");
    uses.put(node.httpPort(), "HTTP");
    uses.put(node.httpsPort(), "HTTPS");
    for (DatabaseSettings database : cluster.databases()) {
      database
          .dataNode(node.id())
          .ifPresent(data -> addServer(uses, database.name(), data.endpoint().port()));
    }
    return uses;
  }

  private void addServer(Map<Integer, String> uses, DatabaseName database, int port) {
    uses.put(port, "the PostgreSQL server of " + database);
    uses.put(port + RestoredCopy.PORT_OFFSET, "restored copies of " + database);
    uses.put(port + CopyServer.PORT_OFFSET, "online upgrades of " + database);
    for (PoolerPort kind : PoolerPort.values()) {
      poolers
          .apply(database)
          .ifPresent(plan -> uses.put(plan.port(kind), "the pooler of " + database));
    }
  }
}
