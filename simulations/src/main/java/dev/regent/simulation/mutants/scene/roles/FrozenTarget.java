package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * R3: the target of a switchover freezes before the primary has stopped. The switchover is aborted,
 * and the old primary gets a new grant.
 */
public final class FrozenTarget implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(3);
    cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"));
    cluster.runFor(SceneKit.millis(30)).freeze(SceneKit.B).runFor(SceneKit.seconds(30));
    cluster.wake(SceneKit.B).settle();
  }
}
