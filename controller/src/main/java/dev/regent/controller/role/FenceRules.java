package dev.regent.controller.role;

import dev.regent.controller.role.CommandRules.Verdict;
import dev.regent.protocol.Command;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.state.Phase;

/**
 * When a machine is turned off from outside (STONITH), and when the word that it is off counts
 * (V1).
 */
public final class FenceRules {
  private FenceRules() {}

  /**
   * Whether the holder's machine is to be turned off: it is silent, its vote is not heard either,
   * and another node can take over. Otherwise the database may need that very machine.
   */
  public static boolean isWanted(RoleView view, Phase.Revoked revoked) {
    NodeId holder = revoked.holder().node();
    boolean isHeard =
        holder.equals(view.self())
            || view.contacts().contains(holder)
            || view.observations()
                .hasReported(holder, view.election().electionTimeout(), view.now());
    // A new leader has heard only those who elected it.
    boolean hasListened =
        view.now()
            .isAtLeast(
                view.leaderMemory()
                    .leadingSince()
                    .plus(view.election().beatInterval().multipliedBy(2)));
    return revoked.reason() == RevokeReason.SILENT
        && !revoked.fenced()
        && hasListened
        && !isHeard
        && Candidates.isAnybodyFit(view, holder);
  }

  /** It counts for its own token only: the machine may be back since, with another. */
  static Verdict done(RoleView view, Command.RecordFence fence) {
    boolean isAwaited =
        view.state().phase() instanceof Phase.Revoked revoked
            && revoked.token().equals(fence.token())
            && !revoked.fenced()
            && !view.areSlotsFree();
    return isAwaited
        ? new Verdict.Do(new LedgerEvent.PrimaryFenced(fence.token(), fence.by()))
        : CommandRules.conflict(view, "nobody waits for token " + fence.token());
  }
}
