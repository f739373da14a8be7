package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.role.command.PlannedChanges;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import java.util.List;

/**
 * Shows what Akka Cluster reports about the voters' daemons, and which of those reports delay a
 * switchover, a restart or a change of the voters (R8).
 */
final class MembershipViews {

  private MembershipViews() {}

  /**
   * Returns the state of each voter's daemon. The list is empty on a node without a vote, which is
   * outside Akka Cluster and therefore knows nothing of its members.
   */
  static List<StatusView.MemberView> members(VoterState voter, MonotonicTime now) {
    if (!voter.setup().order().contains(voter.setup().self())) {
      return List.of();
    }
    Membership membership = voter.observations().membership();
    return voter.setup().order().stream()
        .sorted()
        .map(node ->
            new StatusView.MemberView(
                node.name(),
                Words.of(membership.state(node)),
                membership.of(node).map(Membership.Status::downings).orElse(0),
                membership
                    .of(node)
                    .flatMap(Membership.Status::downedAt)
                    .map(at -> now.since(at).toMillis())))
        .toList();
  }

  /**
   * Returns the reasons why planned changes, such as a switchover or a restart, have to wait. Only
   * the leader hears from every voter, so another node may know fewer of these reasons.
   */
  static List<String> obstacles(VoterState voter, MonotonicTime now) {
    return voter
        .replica()
        .accepted()
        .map(entry -> PlannedChanges.obstacles(PossibleDataLoss.view(voter, entry, now)))
        .orElse(List.of());
  }
}
