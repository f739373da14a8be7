package dev.regent.simulation.actors;

import dev.regent.agent.actor.InstructionStore;
import dev.regent.protocol.message.Instruction;
import dev.regent.simulation.world.node.GuardHost;
import java.util.Optional;

/** Stores the last instruction in a file of the simulated node. */
record StoredInstruction(GuardHost guard) implements InstructionStore {
  @Override
  public Optional<Instruction> read() {
    return guard.kept();
  }

  @Override
  public void keep(Instruction instruction) {
    guard.keep(instruction);
  }
}
