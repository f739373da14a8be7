package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.Round;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * V2: a lease request has the right token, but comes from another session than the one that was
 * granted the primary role.
 */
public final class OldSession implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(12);
    Session holder = cluster.state().phase().lastHolder().orElseThrow();
    Token token = cluster.state().phase().leasable().orElseThrow();
    Session later = new Session(holder.node(), holder.start() + 1, 1);

    SceneKit.arrives(
        cluster, SceneKit.A, SceneKit.W, new Message.LeaseRequest(token, later, new Round(1)));

    cluster.runFor(SceneKit.seconds(1)).settle();
  }
}
