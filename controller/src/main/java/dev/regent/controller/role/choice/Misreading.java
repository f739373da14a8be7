package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.Mismatch;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the primary role away from a server that could misread the data (A5). These rules only
 * choose among the nodes that S2 permits, and every wait has a limit. They therefore cost no
 * commit, and such a server is promoted in the end if there is no other.
 */
public final class Misreading {
  private Misreading() {}

  /** Returns the nodes that read the data correctly, or all nodes if none does. */
  public static List<NodeReport> avoided(List<NodeReport> nodes) {
    List<NodeReport> correct = nodes.stream().filter(one -> !Mismatch.isLastResort(one)).toList();
    return correct.isEmpty() ? nodes : correct;
  }

  /**
   * Returns why a node cannot be the target of a switchover. It may be the target if the primary is
   * shutting down, because a failover would promote it a moment later.
   */
  public static Optional<String> obstacle(RoleView view, NodeReport target) {
    return Mismatch.of(target)
        .filter(_ -> !view.isPrimaryStopping())
        .map(one -> "it %s, and could misread the data (see regent status)".formatted(one.text()));
  }

  /**
   * Returns whether the holder should keep its role, if necessary by a restart in place, because
   * only nodes that could misread the data could take over.
   */
  public static boolean keepsHolder(RoleView view, NodeId holder) {
    List<NodeReport> successors = Succession.expected(view, holder);
    return !successors.isEmpty()
        && successors.stream().allMatch(Mismatch::isLastResort)
        && view.last(holder).filter(Misreading::isBetter).isPresent();
  }

  /** Returns the revoked holder in place of a chosen node that could misread, if it can serve. */
  public static NodeReport orHolder(
      RoleView view, Phase.Revoked revoked, NodeReport chosen, List<NodeReport> candidates) {
    return betterHolder(view, revoked, chosen)
        .filter(candidates::contains)
        .filter(holder -> holder.postgres().rank().compareTo(chosen.postgres().rank()) >= 0)
        .orElse(chosen);
  }

  /**
   * Returns whether the grant to a node that could misread waits for the revoked holder, whose node
   * is alive and is starting its server again.
   */
  public static boolean awaitsHolder(
      RoleView view, Phase.Revoked revoked, NodeReport chosen, List<NodeReport> answers) {
    Duration waited = view.now().since(view.leaderMemory().phaseSince());
    return waited.compareTo(view.settings().timings().restartDeadline()) < 0
        && betterHolder(view, revoked, chosen)
            .filter(holder -> !answers.contains(holder) && holder.directoryIntact())
            .filter(holder -> holder.postgres().status() != PostgresStatus.ABSENT)
            .isPresent();
  }

  private static Optional<NodeReport> betterHolder(
      RoleView view, Phase.Revoked revoked, NodeReport chosen) {
    return view.fresh(revoked.holder().node())
        .filter(_ -> Mismatch.isLastResort(chosen) && mayReturn(view, revoked))
        .filter(Misreading::isBetter);
  }

  /**
   * Returns whether the revoked holder may get the role back. It may not if the change was ordered,
   * if its disk has stalled, or if it has just failed to become the primary.
   */
  private static boolean mayReturn(RoleView view, Phase.Revoked revoked) {
    boolean hasServed =
        view.state()
            .lastPromoted()
            .filter(last -> last.token().equals(revoked.token()))
            .isPresent();
    return switch (revoked.reason()) {
      case OPERATOR, SWITCHOVER, RESTORE, UPGRADE, POSTGRES_STALLED, PROMOTION_FAILED -> false;
      case SILENT, LEASE_LOST, SESSION_ENDED, SWITCHOVER_ABORTED -> hasServed;
      case POSTGRES_DOWN, POSTGRES_UNRESPONSIVE -> hasServed;
    };
  }

  private static boolean isBetter(NodeReport holder) {
    return !Mismatch.isLastResort(holder) && !holder.announcesStop();
  }
}
