package dev.regent.controller.http.metrics;

import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.patroni.PatroniView;
import dev.regent.controller.http.patroni.SyncRole;
import dev.regent.controller.http.view.Quorum;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Patroni's names of what {@link Metrics} has too, for dashboards and alerts that were made for it.
 * Data nodes only: Patroni knows no others.
 */
final class PatroniMetrics {

  private record Gauge(
      String name, String help, Function<LocalNode, Optional<? extends Number>> value) {}

  private static final List<Gauge> GAUGES =
      List.of(
          new Gauge(
              "patroni_version",
              "The Patroni version whose API Regent follows, with two digits for each part.",
              local -> Optional.of(padded(PatroniView.SPOKEN))),
          flag(
              "patroni_postgres_running",
              "1 if PostgreSQL on this node responds.",
              LocalNode::isRunning),
          flag("patroni_primary", "1 if this node is the writable primary.", LocalNode::isPrimary),
          flag("patroni_master", "The same as patroni_primary.", LocalNode::isPrimary),
          flag("patroni_standby_leader", "Always 0.", local -> false),
          flag(
              "patroni_replica",
              "1 if this node is a standby that accepts clients.",
              LocalNode::isReplica),
          flag(
              "patroni_sync_standby",
              "1 if every commit waits for this standby.",
              local -> local.isReplica() && local.syncRole() == SyncRole.SYNC_STANDBY),
          flag(
              "patroni_quorum_standby",
              "1 if this standby is in the synchronous set.",
              local -> local.isReplica() && local.isSynchronous()),
          flag(
              "patroni_postgres_streaming",
              "1 if this standby is streaming.",
              LocalNode::isStreaming),
          position(
              "patroni_xlog_location", LocalNode::isPrimary, view -> view.flushed().lsn().value()),
          position(
              "patroni_xlog_received_location",
              LocalNode::isReplica,
              view -> view.rank().lsn().value()),
          position(
              "patroni_xlog_replayed_location",
              LocalNode::isReplica,
              view -> view.replayed().value()),
          new Gauge(
              "patroni_postgres_timeline",
              "PostgreSQL's timeline on this node.",
              local ->
                  postgres(local).map(view -> view.flushed().timeline()).map(TimelineId::number)),
          flag(
              "patroni_cluster_unlocked",
              "1 if this node is not in contact with a majority of voters.",
              local -> !Quorum.of(local.voter(), local.now()).held()),
          flag(
              "patroni_pending_restart",
              "1 if changed settings need a restart of PostgreSQL on this node.",
              LocalNode::isRestartPending),
          flag("patroni_is_paused", "1 if automatic failover is paused.", LocalNode::isPaused));

  private PatroniMetrics() {}

  static void write(Exposition text, List<LocalNode> nodes) {
    List<LocalNode> dataNodes = nodes.stream().filter(node -> !node.isWitness()).toList();
    if (dataNodes.isEmpty()) {
      return;
    }
    for (Gauge gauge : GAUGES) {
      text.head(gauge.name(), gauge.help());
      dataNodes.forEach(node -> text.sample(gauge.name(), labels(node), gauge.value().apply(node)));
    }
  }

  private static String labels(LocalNode node) {
    return "scope=\"%s\",name=\"%s\""
        .formatted(node.voter().setup().database().name(), node.self());
  }

  private static Gauge flag(String name, String help, Predicate<LocalNode> set) {
    return new Gauge(name, help, local -> Optional.of(set.test(local) ? 1 : 0));
  }

  /** Patroni says 0 of a position that a node in its role does not have. */
  private static Gauge position(
      String name, Predicate<LocalNode> role, Function<PostgresView, Long> position) {
    return new Gauge(
        name,
        "WAL position in bytes, or 0 if it does not apply to this node's role.",
        local ->
            postgres(local)
                .filter(view -> role.test(local))
                .map(position)
                .or(() -> Optional.of(0L)));
  }

  private static Optional<PostgresView> postgres(LocalNode local) {
    return local.fresh().map(NodeReport::postgres);
  }

  /** {@code 4.1.0} is 40100, which Patroni writes 040100. */
  private static int padded(String version) {
    int number = 0;
    for (String part : version.split("\\.", -1)) {
      number = number * 100 + Integer.parseInt(part);
    }
    return number;
  }
}
