package dev.regent.agent.holder;

import dev.regent.agent.guard.core.VipLifetime;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.Desired;
import java.time.Duration;

/** Keeps the VIP on a node that has the lease and admits clients (P1). */
final class VipRules {

  private VipRules() {}

  /** Adds the VIP or refreshes its lifetime, if one is configured and this node may hold it. */
  static void hold(AgentTurn turn) {
    boolean wanted =
        turn.setup().database().vip().isPresent()
            && turn.desired().filter(VipRules::isPrimary).isPresent();
    if (wanted && turn.lease().isLive(turn.now())) {
      turn.become(AgentState.VipSeat.HELD);
      turn.effect(new AgentEffect.HoldVip(turn.lease().token().orElseThrow(), lifetime(turn)));
    }
  }

  private static boolean isPrimary(Desired desired) {
    return desired instanceof Desired.Serve || desired instanceof Desired.HandOff;
  }

  private static Duration lifetime(AgentTurn turn) {
    LeaseTimings timings = turn.setup().lease();
    MonotonicTime leaseEnd = turn.lease().armedUntil().plus(timings.guardBudget());
    return VipLifetime.of(leaseEnd.since(turn.now()), timings.renewInterval());
  }

  static boolean isHeld(AgentTurn turn) {
    return turn.vip() == AgentState.VipSeat.HELD;
  }

  /**
   * Removes the VIP, because this node should no longer serve.
   *
   * <p>A new daemon must assume that the previous one added the VIP, which the guard would keep
   * until its deadline. Without that assumption, the new daemon could kill PostgreSQL and release
   * the lease while the address remains, and the address would be on two nodes once the next
   * primary adds it. Before its first Instruction, the new daemon leaves the VIP alone, because
   * this node may still be the primary under the previous daemon's lease.
   */
  static void drop(AgentTurn turn) {
    boolean mayBeHere =
        switch (turn.vip()) {
          case AWAY -> false;
          case UNKNOWN -> turn.order().isPresent();
          case HELD -> true;
        };
    if (mayBeHere) {
      turn.become(AgentState.VipSeat.AWAY);
      turn.effect(new AgentEffect.DropVip());
    }
  }
}
