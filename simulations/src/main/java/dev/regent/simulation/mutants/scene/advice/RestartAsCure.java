package dev.regent.simulation.mutants.scene.advice;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;
import java.util.Optional;

/**
 * I14, R5: new sessions fail on the primary, and an operator orders a restart. The primary must be
 * restarted in place, once, and then serve again.
 */
public final class RestartAsCure implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(61);
    new ByHand(cluster.world().server(A)).failNewSessions();
    cluster.runFor(seconds(3));

    cluster.ask(
        new Command.RunTask(Optional.of(A), NodeTask.Kind.RESTART, Optional.empty(), "ann"));
    cluster.runFor(seconds(20));

    require(cluster.count(LedgerEvent.RestartPlanned.class) == 1, "it is restarted in place, once");
    require(cluster.isServing(A), "it serves again");
    cluster.requireNothingLost();
  }
}
