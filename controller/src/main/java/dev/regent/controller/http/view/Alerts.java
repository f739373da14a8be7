package dev.regent.controller.http.view;

import dev.regent.controller.http.health.AlertView;
import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Ranks everything that is wrong with a cluster, the critical problems first. */
record Alerts(VoterState voter, Quorum quorum, List<NodeView> nodes, List<String> notRedundant) {
  private static final Duration URGENT_TIME_LEFT = Duration.ofMinutes(30);

  /**
   * Returns the cluster's own alerts together with {@code problems}. Without a majority, only the
   * alert no-quorum is returned, because everything else that this node knows may be out of date.
   */
  List<AlertView> with(List<AlertView> problems) {
    if (!quorum.held()) {
      return List.of(AlertView.noQuorum(voter.setup().self(), quorum.reason()));
    }
    return Stream.concat(
            voter.replica().state().stream().flatMap(this::ofCluster),
            problems.stream().map(one -> isCritical(one) ? one.critical() : one))
        .sorted(Comparator.comparing(one -> !one.problem().critical()))
        .toList();
  }

  private Stream<AlertView> ofCluster(DatabaseState state) {
    Phase phase = state.phase();
    Stream.Builder<AlertView> found = Stream.builder();
    if (phase instanceof Phase.Paused) {
      found.add(AlertView.of("paused", "automatic failover is paused"));
    }
    if (!(phase instanceof Phase.Standby)
        && nodes.stream().noneMatch(node -> serves(node, phase))) {
      found.add(AlertView.of(AlertView.NO_PRIMARY, "no primary is serving").critical());
    }
    if (!notRedundant.isEmpty()) {
      found.add(AlertView.of("not-redundant", "not redundant: " + String.join("; ", notRedundant)));
    }
    return found.build();
  }

  /**
   * Returns whether the node serves as the primary. Outside a pause, its report need not be recent,
   * because a primary whose daemon is silent serves for as long as its guard renews the lease (G4).
   */
  private static boolean serves(NodeView node, Phase phase) {
    return phase instanceof Phase.Paused
        ? node.reportFresh() && node.reports(PostgresStatus.PRIMARY)
        : phase.leasable().isPresent() && isPrimary(node) && node.writable() && node.open();
  }

  private static boolean isPrimary(NodeView node) {
    return node.is(NodeView.Role.PRIMARY);
  }

  private boolean isCritical(AlertView alert) {
    if (ProblemCode.awaitsChoice(alert.code())
        || alert.code().equals(WarningCode.WITNESSED_COMMITS_LOST.text())) {
      return true;
    }
    Optional<NodeHealth> health =
        alert
            .node()
            .map(NodeId::new)
            .flatMap(voter.observations()::report)
            .flatMap(heard -> heard.what().health());
    if (alert.code().equals(WarningCode.WRAPAROUND.text())) {
      return health.flatMap(NodeHealth::ages).filter(NodeHealth.Ages::isUrgent).isPresent();
    }
    if (alert.code().equals(WarningCode.DISK_SPACE.text())) {
      return health.stream()
          .flatMap(one -> one.volumes().stream())
          .flatMap(one -> one.timeLeft().stream())
          .anyMatch(left -> left.compareTo(URGENT_TIME_LEFT) < 0);
    }
    return (NodeReport.Warning.impairment(alert.code()).isPresent()
            || WarningCode.hindrance(alert.code()).isPresent())
        && nodes.stream()
            .anyMatch(node -> isPrimary(node) && alert.node().equals(Optional.of(node.node())));
  }
}
