package dev.regent.agent.actor;

import dev.regent.protocol.message.Instruction;
import java.util.Optional;

/**
 * Stores the last obeyed Instruction across restarts of the daemon, so that a new daemon can renew
 * the lease before it hears from the leader (H3, L5). It need not survive a reboot, because a
 * session does not.
 *
 * <p>The stored Instruction may be outdated or missing, so the caller must compare its revision
 * with the last obeyed revision, which the guard holds.
 */
public interface InstructionStore {
  /** Returns the stored Instruction, if it can be read. */
  Optional<Instruction> read();

  /**
   * Stores an Instruction if possible. This may block on the disk, so actors must not wait for it.
   * Calls must not overlap.
   */
  void keep(Instruction instruction);
}
