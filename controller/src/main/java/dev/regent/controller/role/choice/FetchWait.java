package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessOrders;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether a failover waits for a node that is fetching the witness's WAL (N4). */
public final class FetchWait {
  private FetchWait() {}

  /**
   * Returns whether a failover that an operator has forced should wait for a node to fetch the
   * witness's WAL. Until then, that node may not be a candidate. Without the wait, the role would
   * therefore go back to the old primary or, if the operator has accepted data loss, to a node that
   * lacks commits that the witness has.
   *
   * <p>The wait ends when the fetch fails, when the fetching node is silent, or when that node has
   * not received its Instruction within the time that Regent waits for a report ({@code
   * LeaseTimings.patience()}).
   */
  public static boolean isWorthwhile(
      RoleView view, Phase.Revoked revoked, List<NodeReport> answers) {
    if (revoked.reason() != RevokeReason.OPERATOR
        || Succession.candidates(view, revoked.holder().node(), answers).stream()
            .anyMatch(report -> isWanted(revoked, report))) {
      return false;
    }
    Duration waited = view.now().since(view.leaderMemory().round().orElseThrow().startedAt());
    boolean isEarly = waited.compareTo(view.lease().patience()) < 0;
    return fetching(view)
        .anyMatch(report -> isWanted(revoked, report) && (isEarly || hasBegun(view, report)));
  }

  /**
   * Returns the nodes that are fetching or about to. A fetch restarts the node's server, so it
   * counts as over only when the node reports that server as a consistent standby again.
   */
  public static Stream<NodeReport> fetching(RoleView view) {
    return view.dataNodes().stream()
        .flatMap(node -> view.fresh(node).stream())
        .filter(report -> WitnessOrders.fetches(view.state(), report.session().node()))
        .filter(report ->
            Candidates.isFit(report)
                ? !WitnessView.hasFetched(view.state(), report)
                : hasBegun(view, report))
        .filter(report -> !hasFailed(view, report));
  }

  /**
   * Returns whether the node's fetch has failed. A node keeps reporting a failure until an attempt
   * succeeds, so the failure is ignored while a new attempt reports progress.
   */
  private static boolean hasFailed(RoleView view, NodeReport report) {
    return report.copying().isEmpty()
        && report.problem().filter(one -> one.revision().equals(view.revision())).isPresent();
  }

  private static boolean hasBegun(RoleView view, NodeReport report) {
    return report.directoryIntact()
        && report.cut().filter(cut -> cut.revision().equals(view.revision())).isPresent();
  }

  /**
   * Returns whether this node is the target that the operator named. If the operator named none,
   * every node but the old primary qualifies.
   */
  private static boolean isWanted(Phase.Revoked revoked, NodeReport report) {
    NodeId node = report.session().node();
    return revoked.preferred().map(node::equals).orElse(!node.equals(revoked.holder().node()));
  }
}
