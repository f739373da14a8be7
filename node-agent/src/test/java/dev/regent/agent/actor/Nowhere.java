package dev.regent.agent.actor;

import dev.regent.protocol.message.Instruction;
import java.util.Optional;

/** A store that keeps no Instruction. */
record Nowhere() implements InstructionStore {
  @Override
  public Optional<Instruction> read() {
    return Optional.empty();
  }

  @Override
  public void keep(Instruction instruction) {}
}
