package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.Phase;

/**
 * Decides which nodes may be promoted after a switchover from the other site, according to the WAL
 * that they have.
 */
public final class HandOver {
  private HandOver() {}

  /**
   * Returns whether the node has all the WAL that the other site wrote before the switchover (X2).
   */
  public static boolean hasAll(RoleView view, NodeReport report) {
    WalPosition rank = report.postgres().rank();
    return view.state().site().flatMap(SiteState::handOver).stream()
        .allMatch(end ->
            rank.lsn().isAtLeast(end.lsn())
                && (rank.timeline().equals(end.timeline()) || wasGranted(view, report)));
  }

  /**
   * Returns whether the node is on an abandoned timeline, which this site began after the other
   * site had taken over by force.
   */
  public static boolean isAbandoned(RoleView view, NodeReport report) {
    return !wasGranted(view, report)
        && view.state()
            .site()
            .filter(site -> site.isAbandoned(report.postgres().rank().timeline()))
            .isPresent();
  }

  /**
   * Returns whether this node was granted the primary role, and that grant has just been revoked.
   * Such a node may be on a new timeline, from a promotion that was never committed. That timeline
   * is acceptable, because it began at the end of the other site's WAL.
   */
  private static boolean wasGranted(RoleView view, NodeReport report) {
    return view.state().phase() instanceof Phase.Revoked revoked
        && revoked.holder().node().equals(report.session().node());
  }
}
