package dev.regent.controller.role.command;

import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.state.Phase;

/**
 * Decides when a machine is powered off from outside (STONITH), and when a confirmation that it is
 * off counts (V1).
 */
public final class FenceRules {
  private FenceRules() {}

  /**
   * Returns whether the holder's machine should be powered off. The agent and the voter on that
   * machine must both be silent, and another node must be able to take over. Otherwise the database
   * may still need that machine.
   */
  public static boolean isWanted(RoleView view, Phase.Revoked revoked) {
    NodeId holder = revoked.holder().node();
    boolean isHeard =
        holder.equals(view.self())
            || view.contacts().contains(holder)
            || view.observations()
                .hasReported(holder, view.election().electionTimeout(), view.now());
    // A new leader has so far heard only from the voters that elected it. It therefore waits for
    // two heartbeat intervals before it takes the holder for silent.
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
        && Succession.isPossible(view, holder);
  }

  /**
   * Accepts a confirmation that a machine is off only for the token for which the power-off was
   * requested. The machine may have come back since then with another token.
   */
  static Verdict done(RoleView view, Command.RecordFence fence) {
    boolean isAwaited =
        view.state().phase() instanceof Phase.Revoked revoked
            && revoked.token().equals(fence.token())
            && !revoked.fenced()
            && !view.areSlotsFree();
    return isAwaited
        ? new Verdict.Do(new LedgerEvent.PrimaryFenced(fence.token(), fence.by()))
        : CommandRules.conflict(view, "no failover is waiting for fencing token " + fence.token());
  }
}
