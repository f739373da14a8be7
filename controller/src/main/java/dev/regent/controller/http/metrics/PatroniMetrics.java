package dev.regent.controller.http.metrics;

import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.patroni.PatroniView;
import dev.regent.controller.http.patroni.SyncRole;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.ServerInfo;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Patroni's metrics, for dashboards and alerts that were made for it. Only data nodes export them,
 * because Patroni has no witnesses. If a metric's value is unknown and 0 would mean that all is
 * well, the sample is left out instead of being reported as 0.
 */
public final class PatroniMetrics {

  /** One database cluster on this node. */
  private record Sample(LocalNode local, Optional<ServerInfo> server, Instant quorumAt) {
    Optional<PostgresView> postgres() {
      return local.fresh().map(NodeReport::postgres);
    }
  }

  private record Gauge(
      String name, String help, Function<Sample, Optional<? extends Number>> value) {}

  private static final int UNKNOWN_STATE = -1;

  private static final List<Gauge> GAUGES =
      List.of(
          new Gauge(
              "patroni_version",
              "The Patroni version whose API Regent follows, with two digits for each part.",
              _ -> Optional.of(padded(PatroniView.SPOKEN))),
          flag(
              "patroni_postgres_running",
              "1 if PostgreSQL on this node responds.",
              LocalNode::isRunning),
          new Gauge(
              "patroni_postgres_state",
              "4 creating replica, 5 running, 6 starting, 11 stopping, 12 stopped, 14 crashed,"
                  + " -1 unknown.",
              s -> Optional.of(s.local().fresh().map(PatroniMetrics::state).orElse(UNKNOWN_STATE))),
          ofServer(
              "patroni_postmaster_start_time",
              "When PostgreSQL started, in Unix time, or 0 if it is stopped.",
              server -> seconds(server.startedAt())),
          ofServer(
              "patroni_postgres_server_version",
              "PostgreSQL's server_version_num, or 0 if it is stopped.",
              ServerInfo::version),
          flag("patroni_primary", "1 if this node is the writable primary.", LocalNode::isPrimary),
          flag("patroni_master", "The same as patroni_primary.", LocalNode::isPrimary),
          flag("patroni_standby_leader", "Always 0.", _ -> false),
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
          new Gauge(
              "patroni_postgres_in_archive_recovery",
              "1 if this standby is not streaming and has a restore_command.",
              s -> serverValue(s, server -> bit(readsArchive(s, server)))),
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
              "patroni_xlog_replayed_timestamp",
              "When the last transaction that this standby replayed was committed, in Unix time,"
                  + " or 0 if there is none.",
              s -> serverValue(s, server -> replayedAt(s, server))),
          ofServer(
              "patroni_xlog_paused",
              "1 if this standby's WAL replay is paused.",
              server -> bit(server.replayPaused())),
          new Gauge(
              "patroni_postgres_timeline",
              "PostgreSQL's timeline on this node.",
              s -> s.postgres().map(view -> view.flushed().timeline()).map(TimelineId::number)),
          flag(
              "patroni_cluster_unlocked",
              "1 if no node has the primary's role, or this node has no majority to confirm one.",
              PatroniView::isUnlocked),
          new Gauge(
              "patroni_dcs_last_seen",
              "When a request last found this node in contact with a majority, in Unix time.",
              s -> Optional.of(s.quorumAt().getEpochSecond())),
          new Gauge(
              "patroni_pending_restart",
              "1 if changed settings need a restart of PostgreSQL on this node.",
              s -> s.local().fresh().map(_ -> bit(s.local().isRestartPending()))),
          new Gauge(
              "patroni_is_paused",
              "1 if automatic failover is paused.",
              s -> s.local().voter().replica().state().map(_ -> bit(s.local().isPaused()))),
          new Gauge(
              "patroni_failover_priority",
              "This node's failover priority, at least 1, or 0 if it is never promoted.",
              s -> priority(s.local())));

  private PatroniMetrics() {}

  /**
   * Returns the text of the metrics.
   *
   * @param nodes this node's state in each of its database clusters
   */
  public static String of(
      List<LocalNode> nodes,
      MetricsMemory memory,
      Function<DatabaseName, Optional<ServerInfo>> servers) {
    List<Sample> samples =
        nodes.stream()
            .filter(node -> !node.isWitness())
            .map(node -> new Sample(node, servers.apply(database(node)), memory.quorumAt(node)))
            .toList();
    if (samples.isEmpty()) {
      return "";
    }
    Exposition text = new Exposition();
    for (Gauge gauge : GAUGES) {
      text.head(gauge.name(), gauge.help());
      samples.forEach(s -> text.sample(gauge.name(), labels(s.local()), gauge.value().apply(s)));
    }
    return text.toString();
  }

  private static DatabaseName database(LocalNode node) {
    return node.voter().setup().database().name();
  }

  private static String labels(LocalNode node) {
    return "scope=\"%s\",name=\"%s\"".formatted(database(node), node.self());
  }

  private static Gauge flag(String name, String help, Predicate<LocalNode> set) {
    return new Gauge(name, help, s -> Optional.of(bit(set.test(s.local()))));
  }

  private static int bit(boolean set) {
    return set ? 1 : 0;
  }

  /**
   * Returns the gauge of a WAL position. As in Patroni, it is 0 if the position does not apply to
   * the node's role. It is also 0 if the node's agent has not reported recently.
   */
  private static Gauge position(
      String name, Predicate<LocalNode> role, Function<PostgresView, Long> position) {
    return new Gauge(
        name,
        "WAL position in bytes, or 0 if it does not apply to this node's role.",
        s -> Optional.of(s.postgres().filter(_ -> role.test(s.local())).map(position).orElse(0L)));
  }

  private static Gauge ofServer(String name, String help, Function<ServerInfo, Number> value) {
    return new Gauge(name, help, s -> serverValue(s, value));
  }

  /** Returns a running server's value, 0 for a stopped server, and nothing if neither is known. */
  private static Optional<Number> serverValue(Sample sample, Function<ServerInfo, Number> value) {
    return sample
        .postgres()
        .flatMap(view ->
            switch (view.status()) {
              case PRIMARY, STALLED, STANDBY -> sample.server().map(value);
              case STOPPED, ABSENT -> Optional.<Number>of(0);
              case STARTING, DYING, UNRESPONSIVE -> Optional.<Number>empty();
            });
  }

  private static boolean isInRecovery(Sample sample) {
    return sample.postgres().filter(view -> view.status() == PostgresStatus.STANDBY).isPresent();
  }

  private static boolean readsArchive(Sample sample, ServerInfo server) {
    return isInRecovery(sample) && !sample.local().isStreaming() && server.hasRestoreCommand();
  }

  /**
   * Returns the commit time of the last replayed transaction. A promoted server still knows that
   * time, but Patroni reports 0 for a primary.
   */
  private static Number replayedAt(Sample sample, ServerInfo server) {
    return server
        .lastReplayed()
        .filter(_ -> isInRecovery(sample))
        .map(PatroniMetrics::seconds)
        .orElse(BigDecimal.ZERO);
  }

  private static BigDecimal seconds(Instant time) {
    return BigDecimal.valueOf(time.toEpochMilli(), 3);
  }

  /**
   * Returns Patroni's number for the state that {@code /patroni} names, or 4 ("creating replica")
   * while the node is copying a base backup.
   */
  private static int state(NodeReport report) {
    if (report.copying().isPresent()) {
      return 4;
    }
    return switch (report.postgres().status()) {
      case PRIMARY, STALLED, STANDBY -> 5;
      case STARTING -> 6;
      case DYING -> 11;
      case STOPPED, ABSENT -> 12;
      case UNRESPONSIVE -> 14;
    };
  }

  /**
   * Returns the failover priority as Patroni means it: 0 if the node may not be promoted, and
   * otherwise at least 1. In Regent, 0 is only the lowest priority.
   */
  private static Optional<Integer> priority(LocalNode local) {
    return local
        .voter()
        .replica()
        .state()
        .map(state -> state.tags(local.self()).mayLead())
        .flatMap(mayLead ->
            local
                .voter()
                .setup()
                .database()
                .dataNode(local.self())
                .map(node -> mayLead ? Math.max(1, node.priority()) : 0));
  }

  /** Converts {@code 4.1.0} to 40100, which Patroni writes as 040100. */
  private static int padded(String version) {
    int number = 0;
    for (String part : version.split("\\.", -1)) {
      number = number * 100 + Integer.parseInt(part);
    }
    return number;
  }
}
