package dev.regent.agent.guard.core;

import dev.regent.agent.guard.core.renewal.KeeperContact;
import dev.regent.agent.guard.core.renewal.Renewal;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.Permit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Renews the armed token at the voters' keepers, with or without a daemon (G4). The guard does so
 * in rounds, each of which is one request to every keeper.
 */
final class RenewalRules {
  /** If no majority acknowledges a round, another is sent, up to this many per renewal interval. */
  private static final int RETRIES = 5;

  private static final Duration UNANSWERED = Duration.ofSeconds(10);

  private RenewalRules() {}

  static GuardStep plan(GuardState state, RequestId asker, RenewalPlan plan, MonotonicTime now) {
    if (!state.rights().isLive(plan.token(), now)) {
      return GuardCommandRules.refused(
          state, asker, "token " + plan.token() + " is not armed, or dead");
    }
    Renewal renewal =
        live(state, now)
            .map(known -> known.with(plan, now))
            .orElseGet(() -> Renewal.begin(plan, now));
    return GuardCommandRules.done(state.withRenewal(Optional.of(renewal)), asker);
  }

  /**
   * Sends a round if one is due, and forgets the renewal of a dead token. It is called after every
   * input.
   */
  static GuardStep tend(GuardStep step, MonotonicTime now) {
    GuardState state = step.next();
    if (state.renewal().isEmpty()) {
      return step;
    }
    Optional<Renewal> live = live(state, now);
    if (live.isEmpty()) {
      return step.then(GuardStep.to(state.withRenewal(live)));
    }
    return now.isAtLeast(live.get().nextRound()) ? step.then(send(state, live.get(), now)) : step;
  }

  // Sends a round, unless the server is closed to clients and the daemon has not renewed the lease
  // for the time RenewalPlan.Timing.grace. Only the daemon can open the server to clients, so
  // without a daemon the lease must lapse to allow a failover.
  private static GuardStep send(GuardState state, Renewal renewal, MonotonicTime now) {
    RenewalPlan.Timing timing = renewal.plan().timing();
    if (!renewal.open() && now.isAtLeast(renewal.fedAt().plus(timing.grace()))) {
      return GuardStep.to(
          state.withRenewal(Optional.of(renewal.dueAt(now.plus(timing.interval())))));
    }
    Renewal sent = renewal.dueAt(now.plus(timing.interval().dividedBy(RETRIES)));
    List<Permit> permits = sent.contacts().stream().map(one -> one.keeper().permit()).toList();
    return GuardStep.to(
        state.withRenewal(Optional.of(sent)),
        new GuardEffect.SendRound(new Round(now.nanos()), permits));
  }

  /**
   * Counts a keeper's acknowledgment. An acknowledgment allows the server to run for a fixed time
   * after the request was sent, so each keeper allows a deadline of its own. The guard's deadline
   * moves to the latest time that a majority of the keepers allows.
   */
  static GuardStep acknowledged(GuardState state, GuardInput.Acknowledged ack, MonotonicTime now) {
    Optional<Renewal> live = live(state, now);
    if (live.isEmpty()) {
      return GuardStep.to(state);
    }
    Renewal counted =
        live.get().acknowledged(ack.key(), new MonotonicTime(ack.round().bootTimeNanos()), now);
    MonotonicTime round = counted.atMajority(KeeperContact::round);
    if (!live.get().atMajority(KeeperContact::round).isBefore(round)) {
      return GuardStep.to(state.withRenewal(Optional.of(counted)));
    }
    RenewalPlan plan = counted.plan();
    Renewal renewed =
        counted
            .renewed(round, now)
            .dueAt(MonotonicTime.max(counted.nextRound(), round.plus(plan.timing().interval())));
    Armed armed = new Armed(plan.token(), counted.atMajority(KeeperContact::deadline));
    return refreshVip(state.arm(armed).withRenewal(Optional.of(renewed)), renewed, now);
  }

  // The daemon refreshes the VIP with each of its renewals. The guard takes that over once the
  // daemon has missed a renewal.
  private static GuardStep refreshVip(GuardState state, Renewal renewal, MonotonicTime now) {
    RenewalPlan.Timing timing = renewal.plan().timing();
    if (state.vip() != VipState.WANTED || now.isBefore(renewal.fedAt().plus(timing.interval()))) {
      return GuardStep.to(state);
    }
    Armed armed = state.rights().armed().orElseThrow();
    Duration remaining = armed.deadline().plus(timing.guardBudget()).since(now);
    return GuardStep.to(
        state,
        new GuardEffect.AddVip(
            RequestId.OWN, armed.token(), VipLifetime.of(remaining, timing.interval())));
  }

  static Answer status(GuardState state, MonotonicTime now) {
    return new Answer.Renewing(live(state, now).map(renewal -> status(state, renewal, now)));
  }

  private static RenewalStatus status(GuardState state, Renewal renewal, MonotonicTime now) {
    MonotonicTime round = renewal.atMajority(KeeperContact::round);
    Duration recent = renewal.plan().timing().interval().multipliedBy(2);
    return new RenewalStatus(
        state.rights().armed().orElseThrow(),
        round,
        renewal.open() && now.isBefore(round.plus(recent)),
        renewal.contacts().stream()
            .filter(one -> renewal.open() && now.isAtLeast(one.heardAt().plus(UNANSWERED)))
            .map(KeeperContact::node)
            .toList(),
        renewal.gaps().latest());
  }

  private static Optional<Renewal> live(GuardState state, MonotonicTime now) {
    return state.renewal().filter(one -> state.rights().isLive(one.plan().token(), now));
  }
}
