package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.DrillFailed;

/**
 * A switchover to the standby in a healthy cluster.
 *
 * @param variant "there" for the first of two consecutive switchovers, and "back" for the second;
 *     it only labels the result
 */
record SwitchoverFault(String variant) implements Fault {
  @Override
  public String name() {
    return "switchover";
  }

  @Override
  public Effect effect() {
    return Effect.MOVES;
  }

  @Override
  public Ready prepare(Scene scene) {
    return () -> order(scene);
  }

  static void order(Scene scene) {
    CommandAnswer answer = scene.cluster().switchover(scene.standby().node());
    if (!answer.isAccepted()) {
      throw new DrillFailed("the switchover was refused: " + answer);
    }
  }
}
