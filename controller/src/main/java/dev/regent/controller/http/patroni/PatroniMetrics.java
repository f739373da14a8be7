package dev.regent.controller.http.patroni;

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
      String name, String help, Function<Local, Optional<? extends Number>> value) {}

  private static final List<Gauge> GAUGES =
      List.of(
          new Gauge(
              "patroni_version",
              "Release of Patroni that the paths and fields are of, two digits a part.",
              local -> Optional.of(padded(PatroniView.SPOKEN))),
          flag("patroni_postgres_running", "PostgreSQL answers here.", Local::isRunning),
          flag("patroni_primary", "PostgreSQL here is the writable primary.", Local::isPrimary),
          flag("patroni_master", "As patroni_primary.", Local::isPrimary),
          flag("patroni_standby_leader", "Always 0.", local -> false),
          flag("patroni_replica", "PostgreSQL here is an open standby.", Local::isReplica),
          flag(
              "patroni_sync_standby",
              "Every acknowledged write is on this standby.",
              local -> local.isReplica() && local.syncRole() == SyncRole.SYNC_STANDBY),
          flag(
              "patroni_quorum_standby",
              "Writes wait for a number of standbys that this one is among.",
              local -> local.isReplica() && local.isSynchronous()),
          flag("patroni_postgres_streaming", "The standby here streams.", Local::isStreaming),
          position("patroni_xlog_location", Local::isPrimary, view -> view.flushed().lsn().value()),
          position(
              "patroni_xlog_received_location",
              Local::isReplica,
              view -> view.rank().lsn().value()),
          position(
              "patroni_xlog_replayed_location", Local::isReplica, view -> view.replayed().value()),
          new Gauge(
              "patroni_postgres_timeline",
              "PostgreSQL's timeline here.",
              local ->
                  postgres(local).map(view -> view.flushed().timeline()).map(TimelineId::number)),
          flag(
              "patroni_cluster_unlocked",
              "This node is part of no majority.",
              local -> !Quorum.of(local.voter(), local.now()).held()),
          flag(
              "patroni_pending_restart",
              "Settings wait for a restart of PostgreSQL here.",
              Local::isRestartPending),
          flag("patroni_is_paused", "Role changes are paused.", Local::isPaused));

  private PatroniMetrics() {}

  static void write(Exposition text, List<Local> nodes) {
    List<Local> dataNodes = nodes.stream().filter(node -> !node.isWitness()).toList();
    if (dataNodes.isEmpty()) {
      return;
    }
    for (Gauge gauge : GAUGES) {
      text.head(gauge.name(), gauge.help());
      dataNodes.forEach(node -> text.sample(gauge.name(), labels(node), gauge.value().apply(node)));
    }
  }

  private static String labels(Local node) {
    return "scope=\"%s\",name=\"%s\""
        .formatted(node.voter().setup().database().name(), node.self());
  }

  private static Gauge flag(String name, String help, Predicate<Local> set) {
    return new Gauge(name, help, local -> Optional.of(set.test(local) ? 1 : 0));
  }

  /** Patroni says 0 of a position that a node in its role does not have. */
  private static Gauge position(
      String name, Predicate<Local> role, Function<PostgresView, Long> position) {
    return new Gauge(
        name,
        "Position in the WAL in bytes; 0 in the other role.",
        local ->
            postgres(local)
                .filter(view -> role.test(local))
                .map(position)
                .or(() -> Optional.of(0L)));
  }

  private static Optional<PostgresView> postgres(Local local) {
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
