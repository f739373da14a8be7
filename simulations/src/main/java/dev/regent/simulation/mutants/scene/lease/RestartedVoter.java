package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * V3: a voter restarts just after it has renewed the lease, and so forgets that grant. It also
 * misses the message with which the holder releases the lease. When the next holder asks for a
 * lease grant, the voter must refuse until the forgotten grant has certainly expired (trace T14).
 */
public final class RestartedVoter implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(35);
    cluster.world().mail().keep(RestartedVoter::isOfTheOldHolder);

    cluster.killDaemon(SceneKit.W).startDaemon(SceneKit.W).killPostmaster(SceneKit.A, false);

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(12)).runFor(SceneKit.seconds(4));
    cluster.world().mail().pass();
    cluster.settle();
  }

  /** Matches the renewals and the release that the old holder sends to the witness. */
  static boolean isOfTheOldHolder(Envelope envelope) {
    boolean lease =
        envelope.message() instanceof Message.Release
            || envelope.message() instanceof Message.LeaseRequest;
    return lease && envelope.from().equals(SceneKit.A) && envelope.to().equals(SceneKit.W);
  }
}
