package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * R1, H6: a pause ends before the old lease grants have expired. The primary has a new token, and
 * cannot get its lease until those grants expire. The voters count that wait as time without a
 * renewal, which is no reason to revoke the primary once it has its lease.
 */
public final class QuickResume implements Directed {
  @Override
  public void play() {
    for (int round = 0; round < 8; round++) {
      resumed(60 + round);
    }
  }

  private static void resumed(long seed) {
    Cluster cluster = SceneKit.usual(seed);
    cluster.ask(new Command.Pause("test"));
    SceneKit.step(
        cluster, SceneKit.seconds(2), () -> cluster.state().phase() instanceof Phase.Paused);
    cluster.runFor(SceneKit.millis(20)).ask(new Command.Resume("test"));

    cluster.runFor(SceneKit.seconds(8));

    SceneKit.require(
        cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "the resumed primary goes on");
  }
}
