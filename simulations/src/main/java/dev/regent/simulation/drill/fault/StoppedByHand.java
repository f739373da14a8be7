package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.ManualActions;
import dev.regent.simulation.harness.control.Scene;

/** An administrator stops the primary's server cleanly with pg_ctl. */
record StoppedByHand() implements Fault {
  @Override
  public String name() {
    return "stopped-by-hand";
  }

  @Override
  public Effect effect() {
    return Effect.MOVES;
  }

  @Override
  public Ready prepare(Scene scene) {
    // Do not wait for pg_ctl, because it may encounter a server that Regent has since restarted.
    return new ManualActions(scene.cluster(), scene.primary())::stop;
  }
}
