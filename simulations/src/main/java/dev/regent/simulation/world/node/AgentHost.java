package dev.regent.simulation.world.node;

import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.holder.AgentState;
import dev.regent.protocol.message.Envelope;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs an agent for the lifetime of one daemon. */
public interface AgentHost {
  /** Starts the agent, after the daemon has taken over the guard. */
  void begin();

  /** Delivers an envelope to the agent. */
  void receive(Envelope envelope);

  /** Ends the agent, because the daemon has died. */
  void crash();

  /**
   * Returns the agent's state, or empty if the agent runs inside the daemon's real actor, whose
   * state cannot be read from outside.
   */
  Optional<AgentState> state();

  /**
   * The agent's environment on its node.
   *
   * @param voter what the node's own voter knows
   * @param lost ends the daemon when the guard is gone or does not answer
   */
  record Surroundings(
      GuardHost guard,
      Postgres postgres,
      Consumer<Envelope> network,
      Supplier<LocalVoter> voter,
      Runnable lost) {}
}
