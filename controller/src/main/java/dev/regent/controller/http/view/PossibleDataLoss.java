package dev.regent.controller.http.view;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.role.Survivors;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.Entry;
import java.util.List;
import java.util.Optional;

/**
 * Detects a failover that only an operator can finish, because the remaining standbys may lack
 * acknowledged writes.
 */
final class PossibleDataLoss {
  private PossibleDataLoss() {}

  /**
   * Returns the running standbys that a waiting failover cannot promote, because they may lack
   * acknowledged writes. Any voter can find them, because agents report to all voters. The list is
   * empty if this voter is not part of a majority.
   */
  static List<NodeId> survivors(VoterState voter, MonotonicTime now) {
    return voter
        .replica()
        .accepted()
        .filter(entry -> Quorum.of(voter, now).held())
        .map(entry -> Survivors.mayLackWrites(view(voter, entry, now)))
        .orElse(List.of());
  }

  static RoleView view(VoterState voter, Entry entry, MonotonicTime now) {
    return new RoleView(
        voter.setup().self(),
        voter.setup().database(),
        voter.setup().lease(),
        voter.setup().election(),
        entry,
        voter.observations(),
        voter.leaderMemory(),
        List.of(),
        now);
  }

  /** Says what is wrong and what to do, or returns nothing if no operator has to decide. */
  static Optional<String> problem(VoterState voter, List<NodeId> survivors) {
    if (survivors.isEmpty()) {
      return Optional.empty();
    }
    List<NodeId> missing =
        voter.setup().database().dataNodes().stream()
            .map(DataNodeSettings::node)
            .filter(node -> !survivors.contains(node))
            .toList();
    return Optional.of(
        ("%s may lack acknowledged writes, so no standby is promoted; bring back %s,"
                + " or, if that is not"
                + " possible, accept the loss: regent failover --accept-data-loss")
            .formatted(Words.list(survivors), Words.list(missing)));
  }
}
