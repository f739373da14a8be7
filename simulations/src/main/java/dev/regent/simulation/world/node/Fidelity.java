package dev.regent.simulation.world.node;

import dev.regent.agent.holder.AgentSetup;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.message.Envelope;
import dev.regent.simulation.world.base.Sim;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Chooses what runs the decision code of the voters and agents, and so how much of the daemon is
 * real.
 */
public interface Fidelity {
  /** Runs the decision code without actors, which is fast and can model any order and any delay. */
  Fidelity CORE = core(Disk::latency);

  /**
   * Like {@link #CORE}, but on disks that never stall. This is for measuring timings, not for
   * finding bugs.
   */
  Fidelity CORE_ON_CALM_DISKS = core(Disk::calmLatency);

  private static Fidelity core(ToLongFunction<Sim> latency) {
    return new Fidelity() {
      @Override
      public VoterHost voter(Parts parts, VoterSetup setup, Consumer<Envelope> network) {
        return new CoreVoter(parts, setup, network, latency);
      }

      @Override
      public AgentHost agent(Parts parts, AgentSetup setup, AgentHost.Surroundings around) {
        return new CoreAgent(parts, setup, around);
      }

      @Override
      public String toString() {
        return "core";
      }
    };
  }

  VoterHost voter(Parts parts, VoterSetup setup, Consumer<Envelope> network);

  AgentHost agent(Parts parts, AgentSetup setup, AgentHost.Surroundings around);
}
