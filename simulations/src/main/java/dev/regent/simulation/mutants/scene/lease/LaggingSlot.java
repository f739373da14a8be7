package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * R2: the primary is revoked, and the leader waits until a majority of the voters reports having no
 * lease grant. The standby's voter reports that, but has not learned of the revocation. The leader
 * must not count this voter, because the voter's copy of the ledger still names the old token, so
 * it could grant the lease to that token again.
 */
public final class LaggingSlot implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(13);
    long grants = cluster.count(LedgerEvent.PrimaryGranted.class);
    cluster.world().mail().keep(LaggingSlot::isForTheLaggardOrOfTheHolder);

    cluster.killPostmaster(SceneKit.A, false).runFor(SceneKit.millis(800));

    SceneKit.require(
        cluster.count(LedgerEvent.PrimaryGranted.class) == grants, "the wait is not over");
    cluster.world().mail().pass();
    cluster.settle();
  }

  private static boolean isForTheLaggardOrOfTheHolder(Envelope envelope) {
    boolean news = SceneKit.is(envelope, Message.Accept.class, SceneKit.W);
    return (news && envelope.to().equals(SceneKit.B))
        || SceneKit.is(envelope, Message.BeatReply.class, SceneKit.A);
  }
}
