package dev.regent.simulation.mutants.scene.advice;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;

/**
 * I14: the only standby is powered off, so a switchover is impossible. When Regent refuses a
 * command, its message must therefore not advise a switchover. This class asserts nothing itself,
 * because the simulator checks that the coordinator would accept every command that it advises.
 */
public final class NoStandbyLeft implements Directed {
  @Override
  public void play() {
    SceneKit.usual(63).powerOff(B).runFor(seconds(15));
  }
}
