package dev.regent.agent.holder;

import dev.regent.agent.engine.Observation;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * Passes the voters' permits to the guard, and learns how far the guard has renewed (G4, G5). A
 * permit lets the guard renew one voter's lease grant by itself.
 */
final class DelegationRules {
  private DelegationRules() {}

  /** Remembers the permit, if any, that came with a voter's acknowledgment of a lease request. */
  static void permitted(AgentTurn turn, Message.LeaseAck ack, Duration validFor) {
    ack.permit()
        .map(permit -> new RenewalPlan.Keeper(ack.voter(), permit, validFor))
        .ifPresent(keeper -> become(turn, turn.lease().delegation().with(keeper)));
  }

  /**
   * Sends the guard the keepers, permits and timings with which it renews the lease ({@link
   * RenewalPlan}), if any of that has changed since it was last sent.
   */
  static void delegate(AgentTurn turn) {
    Delegation delegation = turn.lease().delegation();
    if (delegation.keepers().isEmpty() || !turn.lease().isLive(turn.now())) {
      return;
    }
    LeaseTimings timings = turn.setup().lease();
    RenewalPlan plan =
        new RenewalPlan(
            turn.lease().token().orElseThrow(),
            turn.order().orElseThrow().voters(),
            delegation.keepers(),
            new RenewalPlan.Timing(
                timings.renewInterval(),
                timings.patience().minus(timings.suspectTime()),
                timings.guardAfter(),
                timings.guardBudget()),
            isOpen(turn));
    if (!delegation.plan().equals(Optional.of(plan))) {
      become(turn, delegation.with(plan));
      turn.effect(new AgentEffect.Renew(plan));
    }
  }

  private static boolean isOpen(AgentTurn turn) {
    return turn.desired().filter(Desired.Serve.class::isInstance).isPresent()
        && turn.status() == PostgresStatus.PRIMARY
        && turn.facts().observed().filter(Observation::acceptsClients).isPresent();
  }

  /** Asks the guard for its deadline, if the guard may be renewing. */
  static void ask(AgentTurn turn) {
    if (turn.lease().delegation().active()) {
      become(turn, turn.lease().delegation().asking(turn.now()));
      turn.effect(new AgentEffect.AskRenewal(turn.now()));
    }
  }

  /**
   * Returns whether the lease has run out as far as this daemon knows, but the guard, which may
   * have renewed it, has not been heard since. The daemon must wait for the guard's answer before
   * it fences. Otherwise a daemon that was frozen would fence a primary whose lease is live.
   */
  static boolean awaitsGuard(AgentTurn turn) {
    Lease lease = turn.lease();
    return lease.hasRunOut(turn.now())
        && lease.delegation().active()
        && lease.delegation().answeredFor().isBefore(lease.validUntil());
  }

  static void answered(AgentTurn turn, AgentInput.Renewing answer) {
    Lease lease = turn.lease();
    Optional<RenewalStatus> status =
        answer.status().filter(one -> lease.token().equals(Optional.of(one.armed().token())));
    become(turn, lease.delegation().answered(answer.askedAt(), status.isPresent()));
    status
        .filter(one -> one.round().isAtLeast(lease.delegation().notBefore()))
        .map(RenewalStatus::armed)
        .filter(armed -> armed.deadline().isAtLeast(lease.armedUntil()))
        .ifPresent(armed -> LeaseHolder.hold(turn, armed.token(), armed.deadline()));
  }

  private static void become(AgentTurn turn, Delegation next) {
    turn.become(turn.lease().with(next));
  }
}
