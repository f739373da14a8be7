package dev.regent.simulation.search.lease;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.RenewalTracker;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Term;
import dev.regent.simulation.search.model.VoterSteps;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reduces a voter's state to the parts that affect leases: its replica and its lease grant.
 * Leadership, the time since the last renewal and the nodes' reports only matter when a leader
 * decides which node is the primary. The search takes those decisions from a fixed list of ledger
 * entries, a {@code GrantSequence}, instead.
 */
public final class VoterSlots implements VoterSteps.Forgetting {
  private static final MonotonicTime NEVER = MonotonicTime.ZERO.plus(Duration.ofDays(365));

  @Override
  public VoterState apply(VoterState state) {
    return new VoterState(
        state.setup(),
        state.replica(),
        state.replica().promised(),
        new Leadership.Following(
            Optional.empty(), Term.ZERO, MonotonicTime.ZERO, NEVER, MonotonicTime.ZERO),
        state.slot(),
        new RenewalTracker(Optional.empty(), NEVER, NEVER, true),
        Observations.EMPTY,
        List.of(),
        Optional.empty(),
        LeaderMemory.NONE,
        Optional.empty());
  }
}
