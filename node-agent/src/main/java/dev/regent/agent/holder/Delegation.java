package dev.regent.agent.holder;

import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The agent's view of the lease renewals that its guard makes by itself under the current token
 * (G4, G5). The guard renews once it has a {@link RenewalPlan}, which names the keepers to ask and
 * the timings.
 *
 * @param active whether the guard may have a plan, from this daemon or from the previous one
 * @param keepers the keepers whose voters have sent this daemon a permit, with which the guard can
 *     renew their lease grants
 * @param plan the plan that this daemon last gave to the guard
 * @param askedAt when the agent last asked the guard for its deadline
 * @param answeredFor when the agent asked the last question that the guard has answered
 * @param notBefore when the wall clock last jumped. The machine may have been frozen then, so
 *     renewal requests that the guard sent earlier do not prove that the lease is still held (V5).
 */
public record Delegation(
    boolean active,
    List<RenewalPlan.Keeper> keepers,
    Optional<RenewalPlan> plan,
    MonotonicTime askedAt,
    MonotonicTime answeredFor,
    MonotonicTime notBefore) {
  /** The guard does not renew. */
  public static final Delegation NONE = initial(false);

  /** The previous daemon may have left a plan with the guard. */
  static final Delegation INHERITED = initial(true);

  private static Delegation initial(boolean active) {
    MonotonicTime never = MonotonicTime.ZERO;
    return new Delegation(active, List.of(), Optional.empty(), never, never, never);
  }

  Delegation with(RenewalPlan.Keeper keeper) {
    if (keepers.contains(keeper)) {
      return this;
    }
    NodeId node = keeper.voter().node();
    List<RenewalPlan.Keeper> all =
        Stream.concat(
                keepers.stream().filter(one -> !one.voter().node().equals(node)), Stream.of(keeper))
            .toList();
    return new Delegation(active, all, plan, askedAt, answeredFor, notBefore);
  }

  Delegation with(RenewalPlan next) {
    return new Delegation(true, keepers, Optional.of(next), askedAt, answeredFor, notBefore);
  }

  Delegation asking(MonotonicTime now) {
    return new Delegation(active, keepers, plan, now, answeredFor, notBefore);
  }

  Delegation answered(MonotonicTime question, boolean renews) {
    return new Delegation(renews || plan.isPresent(), keepers, plan, askedAt, question, notBefore);
  }

  Delegation afterJump(MonotonicTime now) {
    return new Delegation(active, keepers, plan, askedAt, answeredFor, now);
  }
}
