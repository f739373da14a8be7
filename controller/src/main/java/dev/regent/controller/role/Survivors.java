package dev.regent.controller.role;

import dev.regent.controller.role.choice.FetchWait;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import java.util.List;

/** Finds the standbys that could take over only if an operator accepts data loss (S3). */
public final class Survivors {
  private Survivors() {}

  /**
   * Returns the running standbys that a waiting failover cannot promote, because they may lack
   * acknowledged writes (S2). The list is empty if one of them can be promoted safely, or if a node
   * is fetching the WAL that the witness keeps. The result is only for display, and no decision
   * depends on it.
   */
  public static List<NodeId> mayLackWrites(RoleView view) {
    if (!(view.state().phase() instanceof Phase.Revoked revoked)
        || view.state().isSwitchingToRestore()) {
      return List.of();
    }
    List<NodeReport> running = Succession.running(view);
    // A node that is fetching the witness's WAL is about to get the missing writes, so an operator
    // must not be advised to accept their loss.
    boolean isFetching = FetchWait.fetching(view).findAny().isPresent();
    return GrantDecision.candidates(view, revoked, running).isEmpty() && !isFetching
        ? running.stream().map(report -> report.session().node()).toList()
        : List.of();
  }
}
