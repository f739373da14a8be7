package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * V3: a voter renews the primary's lease and then loses its journal. It becomes a voter again, with
 * a new journal, before that renewal has expired. The next holder then asks this voter for a lease
 * grant, which the voter must refuse until the forgotten renewal has certainly expired (trace T20).
 */
public final class LearnersSlot implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(39);
    cluster.runFor(SceneKit.seconds(6)).world().mail().keep(LearnersSlot::isOfTheOldHolder);
    cluster.loseJournal(SceneKit.C).powerOn(SceneKit.C);
    cluster.until(
        "it votes",
        SceneKit.seconds(9),
        () -> cluster.node(SceneKit.C).disk().recovered().isVoter());

    // The primary is killed only after the server on c is back. Before that, node a would be the
    // only candidate, because a failover needs the WAL positions of both standbys (S2).
    cluster.runFor(SceneKit.seconds(1)).killPostmaster(SceneKit.A, false);

    cluster.expectPrimaryOtherThan(SceneKit.A, SceneKit.seconds(12));
    cluster.runFor(SceneKit.seconds(4));
    cluster.world().mail().pass();
    cluster.settle();
  }

  private static boolean isOfTheOldHolder(Envelope envelope) {
    boolean lease =
        envelope.message() instanceof Message.Release
            || envelope.message() instanceof Message.LeaseRequest;
    return lease && envelope.from().equals(SceneKit.A) && envelope.to().equals(SceneKit.C);
  }
}
