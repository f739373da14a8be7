package dev.regent.simulation.search.model;

import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.GuardRules;
import dev.regent.agent.guard.core.GuardState;
import dev.regent.agent.guard.core.GuardStep;
import dev.regent.agent.holder.Agent;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.AgentStep;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.MonotonicTime;
import java.time.Instant;

/**
 * The functions by which a voter, an agent and a guard compute their next state from an input. The
 * search calls exactly those that the daemon and the guard call.
 *
 * <p>In the search, the voters' wall clock stands still, because its timestamps would make
 * otherwise equal entries differ. Only scheduled commands depend on that clock, and the search
 * schedules none.
 */
public interface DecisionFunctions {
  /**
   * Regent's real decision functions. Only tests use others, to prove that the search finds bugs.
   */
  DecisionFunctions REAL = new DecisionFunctions() {};

  default VoterState voter(VoterSetup setup, Replica recovered, MonotonicTime now) {
    return VoterRules.initial(setup, recovered, now);
  }

  default VoterStep vote(VoterState state, VoterInput input, MonotonicTime now) {
    return VoterRules.decide(state, input, now, Instant.EPOCH);
  }

  default AgentState agent(AgentSetup setup, Agent.TakeOver from, MonotonicTime now) {
    return Agent.initial(setup, from, now);
  }

  default AgentStep act(AgentState state, AgentInput input, MonotonicTime now) {
    return Agent.decide(state, input, now, wallAt(now));
  }

  default GuardStep guard(GuardState state, GuardInput input, MonotonicTime now) {
    return GuardRules.decide(state, input, now);
  }

  /** Returns a wall clock time that never jumps relative to the boot clock (V5). */
  private static Instant wallAt(MonotonicTime now) {
    return Instant.EPOCH.plusNanos(now.nanos());
  }
}
