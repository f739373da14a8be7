package dev.regent.simulation.mutants.scene.roles;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.checks.AdviceFollower;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;

/**
 * H6, I14: the cluster is stopped and powered off, and the primary's machine does not start. Only
 * an operator's confirmation ends the pause, and only while the primary does not report.
 */
public final class PrimaryLostWhileStopped implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1).ask(new Command.Pause("ann")).runFor(seconds(2));
    new ByHand(cluster.world().server(A)).stop();
    cluster.runFor(seconds(2)).ask(new Command.ConfirmFenced(A, "ann")).runFor(seconds(1));
    require(cluster.state().phase() instanceof Phase.Paused, "a node that reports is not off");

    cluster.powerOff(A).powerOff(B).powerOff(W).powerOn(B).powerOn(W).runFor(seconds(30));
    require(cluster.state().phase() instanceof Phase.Paused, "no role changes by itself");
    new AdviceFollower(cluster.world()).act(false);
    cluster.expectPrimary(B, seconds(10));

    cluster.powerOn(A).settle();
    require(cluster.primary().equals(B) && cluster.lost() == 0, "b serves every row");
  }
}
