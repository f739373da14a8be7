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
    // The fault does not wait for pg_ctl to exit. Regent may restart the server before pg_ctl has
    // noticed the shutdown, and pg_ctl would then go on waiting.
    return new ManualActions(scene.cluster(), scene.primary())::stop;
  }
}
