package dev.regent.simulation.mutants.scene.slow;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;

/** S7: the primary is lost while the only synchronous standby takes a base backup. */
public final class PrimaryLostDuringCopy implements Directed {
  @Override
  public void play() {
    new SlowMotion(SlowStep.BASE_BACKUP, BasicFault.A_LOST, ProtectionMode.PROTECTION, false, 1)
        .play();
  }
}
