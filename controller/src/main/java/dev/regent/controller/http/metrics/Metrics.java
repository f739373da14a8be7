package dev.regent.controller.http.metrics;

import dev.regent.controller.actor.metrics.VoterMetrics;
import dev.regent.controller.http.backup.BackupsView;
import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.task.WorkCounter;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Builds the body of {@code GET /metrics} for all databases of a node, in Prometheus's format. */
public final class Metrics {

  /** A database on this node. */
  private record Sample(LocalNode local, StatusView status) {
    String labels() {
      return "database=\"%s\",node=\"%s\"".formatted(status.name(), status.answeredBy());
    }

    Optional<PostgresView> postgres() {
      return local.fresh().map(NodeReport::postgres);
    }

    Optional<Number> lsn(Function<PostgresView, Lsn> which) {
      return postgres().map(which).map(Lsn::value);
    }
  }

  /** A gauge with one sample for each database on this node. */
  private record Gauge(String name, String help, Function<Sample, Optional<Number>> value) {}

  /** A gauge with one sample for each data node, as this node knows it. */
  private record MemberGauge(String name, String help, Function<NodeView, Optional<Long>> value) {}

  private static final List<Gauge> GAUGES =
      List.of(
          flag(
              "regent_quorum",
              "1 if this node is in contact with a majority of voters.",
              s -> s.status().quorum()),
          flag(
              "regent_leader",
              "1 if this node is the coordinator, which need not be the primary.",
              s -> s.status().leader().filter(s.status().answeredBy()::equals).isPresent()),
          gauge(
              "regent_term",
              "The highest coordinator election term that this node has seen.",
              s -> Optional.of(s.status().term())),
          flag(
              "regent_redundant",
              "1 if all standbys and voters are healthy, so that a failover is possible.",
              s -> s.status().redundant()),
          flag(
              "regent_standby_site",
              "1 if this site is a standby of the other site.",
              s -> s.status().phase().equals("standby")),
          flag("regent_paused", "1 if automatic failover is paused.", s -> s.status().paused()),
          flag(
              "regent_planned_changes_waiting",
              "1 if switchovers, restarts and voter changes wait for an unreachable daemon.",
              s -> !s.status().daemons().plannedChangesWaitFor().isEmpty()),
          flag(
              "regent_settled",
              "1 if the ledger names a primary, with no change or pause in progress.",
              s -> s.status().phase().equals("primary")),
          gauge(
              "regent_sync_members",
              "Number of standbys in the synchronous set.",
              s -> Optional.of(s.status().sync().members().size())),
          gauge(
              "regent_sync_confirmations",
              "Number of synchronous standbys that each commit waits for.",
              s -> Optional.of(s.status().sync().confirmations())),
          flag(
              "regent_postgres_running",
              "1 if PostgreSQL on this node responds.",
              s -> s.local().isRunning()),
          flag(
              "regent_primary",
              "1 if PostgreSQL on this node is the primary and accepts clients.",
              s -> s.local().isPrimary()),
          flag(
              "regent_replica",
              "1 if PostgreSQL on this node is a standby and accepts clients.",
              s -> s.local().isReplica()),
          gauge(
              "regent_lease_ttl_seconds",
              "The length of the lease that is in force.",
              s -> Optional.of(s.status().lease().ttlMs() / 1000.0)),
          flag(
              "regent_lease_live",
              "1 if this node holds the lease.",
              s -> s.local().fresh().flatMap(NodeReport::lease).isPresent()),
          gauge(
              "regent_agent_report_age_seconds",
              "Time since this node's agent last reported.",
              s -> s.local().age().map(age -> age.toMillis() / 1000.0)),
          gauge(
              "regent_postgres_timeline",
              "PostgreSQL's timeline on this node.",
              s -> s.postgres().map(view -> view.flushed().timeline().number())),
          gauge(
              "regent_wal_received_bytes",
              "LSN up to which WAL is on this node's disk.",
              s -> s.lsn(view -> view.rank().lsn())),
          gauge(
              "regent_wal_replayed_bytes",
              "LSN up to which this node has replayed WAL.",
              s -> s.lsn(PostgresView::replayed)));

  private static final List<MemberGauge> MEMBER_GAUGES =
      List.of(
          new MemberGauge(
              "regent_lag_bytes", "WAL that a data node has not received.", NodeView::lagBytes),
          new MemberGauge(
              "regent_replay_lag_bytes",
              "WAL that a data node has not replayed.",
              NodeView::replayLagBytes),
          new MemberGauge(
              "regent_apply_delay_seconds",
              "Configured apply delay of a standby.",
              node -> node.endpoint().map(_ -> node.delayMs().orElse(0L) / 1000)),
          new MemberGauge(
              "regent_copy_left_bytes",
              "Estimated bytes that a running base backup still has to copy.",
              node -> node.copy().map(copy -> Math.max(0, copy.totalBytes() - copy.doneBytes()))),
          new MemberGauge(
              "regent_node_problem",
              "1 if a data node cannot carry out its current instruction.",
              node -> node.reportAgeMs().map(age -> node.problem().isPresent() ? 1L : 0L)),
          new MemberGauge(
              "regent_node_warnings",
              "Number of warnings on a data node.",
              node -> node.reportAgeMs().map(age -> (long) node.warnings().size())));

  private final Exposition text = new Exposition();

  private Metrics() {}

  /** Returns a label that identifies the machine without revealing its ID. */
  public static String machineLabel(String id) {
    return "machine=\"%08x\"".formatted(id.hashCode());
  }

  /**
   * Returns the text of the metrics.
   *
   * @param nodes this node's state in each of its databases
   */
  public static String of(
      List<LocalNode> nodes,
      MetricsMemory memory,
      String version,
      Function<DatabaseName, VoterMetrics> measures) {
    List<Sample> samples =
        nodes.stream()
            .map(node -> new Sample(node, StatusViews.of(node.voter(), node.now())))
            .toList();
    Metrics metrics = new Metrics();
    metrics.writeWork();
    metrics.text.head("regent_info", "The Regent version of this node.");
    metrics.text.sample("regent_info", Exposition.label("version", version), Optional.of(1));
    metrics.text.head(
        "regent_machine_info", "Identifies the machine; only cloned machines share a value.");
    nodes.stream()
        .limit(1)
        .map(node -> machineLabel(node.voter().setup().machine()))
        .forEach(label -> metrics.text.sample("regent_machine_info", label, Optional.of(1)));
    GAUGES.forEach(gauge -> metrics.write(gauge, samples));
    MEMBER_GAUGES.forEach(gauge -> metrics.write(gauge, samples));
    metrics.writeWarnings(samples);
    Map<String, StatusView> statuses = new TreeMap<>();
    samples.forEach(sample -> statuses.put(sample.labels(), sample.status()));
    MembershipMetrics.write(metrics.text, statuses);
    LeaseMetrics.write(metrics.text, statuses);
    HealthMetrics.write(metrics.text, statuses);
    new WitnessMetrics(metrics.text, statuses).write();
    ZoneMetrics.write(metrics.text, statuses);
    PoolerMetrics.write(metrics.text, statuses);
    ChangeMetrics.write(
        metrics.text, samples.stream().map(sample -> changes(sample, memory, measures)).toList());
    Map<String, VoterMetrics> measured = new TreeMap<>();
    samples.forEach(
        one -> measured.put(one.labels(), measures.apply(new DatabaseName(one.status().name()))));
    MeasuredMetrics.write(metrics.text, measured);
    Map<String, BackupsView> backups = new TreeMap<>();
    samples.forEach(one -> one.status().backups().ifPresent(it -> backups.put(one.labels(), it)));
    BackupMetrics.write(metrics.text, backups);
    return metrics.text.toString();
  }

  private static ChangeMetrics.Sample changes(
      Sample sample, MetricsMemory memory, Function<DatabaseName, VoterMetrics> measures) {
    DatabaseName database = sample.local().voter().setup().database().name();
    return new ChangeMetrics.Sample(
        sample.local(),
        sample.labels(),
        measures.apply(database).changes().counted(),
        memory.redundantAt(database, sample.status().redundant()));
  }

  private static Gauge gauge(
      String name, String help, Function<Sample, Optional<? extends Number>> value) {
    return new Gauge(name, help, sample -> value.apply(sample).map(number -> number));
  }

  private static Gauge flag(String name, String help, Function<Sample, Boolean> value) {
    return new Gauge(name, help, sample -> Optional.of(value.apply(sample) ? 1 : 0));
  }

  private void write(Gauge gauge, List<Sample> samples) {
    text.head(gauge.name(), gauge.help());
    for (Sample sample : samples) {
      text.sample(gauge.name(), sample.labels(), gauge.value().apply(sample));
    }
  }

  /** Writes one sample for each current warning. */
  private void writeWarnings(List<Sample> samples) {
    text.head("regent_node_warning", "1 for each current warning on a data node, by its code.");
    for (Sample sample : samples) {
      for (NodeView node : sample.status().nodes()) {
        for (StatusView.WarningView warning : node.warnings()) {
          String labels =
              String.join(
                  ",",
                  sample.labels(),
                  Exposition.label("member", node.node()),
                  Exposition.label("code", warning.code()));
          text.sample("regent_node_warning", labels, Optional.of(1));
        }
      }
    }
  }

  private void write(MemberGauge gauge, List<Sample> samples) {
    text.head(gauge.name(), gauge.help());
    for (Sample sample : samples) {
      for (NodeView node : sample.status().nodes()) {
        String labels = "%s,member=\"%s\"".formatted(sample.labels(), node.node());
        text.sample(gauge.name(), labels, gauge.value().apply(node));
      }
    }
  }

  private void writeWork() {
    text.head("regent_work_total", "counter", "Costly steps that this daemon has taken, by kind.");
    for (WorkCounter kind : WorkCounter.values()) {
      text.sample(
          "regent_work_total",
          Exposition.label("kind", MessageText.name(kind)),
          Optional.of(kind.total()));
    }
  }
}
