package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L8: the leader's requests to store an entry (Accept) are lost, but its heartbeats arrive. It can
 * commit nothing, so it must step down (trace T28).
 */
public final class MuteLeader implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(7);
    cluster.world().mail().keep(e -> SceneKit.is(e, Message.Accept.class, SceneKit.W));

    cluster.killPostmaster(SceneKit.A, false);

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(15));
    cluster.world().mail().pass();
    cluster.settle();
  }
}
