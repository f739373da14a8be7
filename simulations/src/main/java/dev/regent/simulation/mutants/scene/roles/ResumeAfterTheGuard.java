package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** H6: the holder's guard dies while the cluster resumes from a pause (trace T30). */
public final class ResumeAfterTheGuard implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(21);
    cluster.ask(new Command.Pause("test")).runFor(SceneKit.seconds(6));
    cluster.ask(new Command.Resume("test"));
    SceneKit.step(
        cluster, SceneKit.seconds(2), () -> cluster.state().phase() instanceof Phase.Resuming);

    cluster.killGuard(SceneKit.A).runFor(SceneKit.seconds(2)).startDaemon(SceneKit.A);

    cluster.settle();
  }
}
