package dev.regent.simulation.mutants.scene.advice;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;

/**
 * I14: the standby is off, so no refusal may advise a switchover. The scene has no assertion of its
 * own, and relies on the check of that invariant.
 */
public final class NoStandbyLeft implements Directed {
  @Override
  public void play() {
    SceneKit.usual(63).powerOff(B).runFor(seconds(15));
  }
}
