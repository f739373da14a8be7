package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;

/**
 * A switchover to a standby whose server is frozen. It must be refused or aborted without harm,
 * because such a standby would block the primary's clean shutdown.
 */
record SwitchoverFrozenStandby() implements Fault {
  @Override
  public String name() {
    return "switchover-frozen-standby";
  }

  @Override
  public Effect effect() {
    return Effect.STAYS;
  }

  @Override
  public Ready prepare(Scene scene) {
    return new Ready() {
      @Override
      public void inject() {
        Signals.freezeAll(scene.standby());
        var _ = scene.cluster().switchover(scene.standby().node());
      }

      @Override
      public void heal() {
        Signals.thawAll(scene.standby());
      }
    };
  }
}
