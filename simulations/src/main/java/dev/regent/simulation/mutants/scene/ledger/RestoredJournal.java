package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L6: the standby is off, and the ledger records that the primary commits without it (k = 0). The
 * witness's journal is then replaced by a copy from before that ledger entry, and the primary dies.
 * The ledgers of the two remaining nodes wrongly say that the standby has every commit, but the
 * standby must not be promoted.
 */
public final class RestoredJournal implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(31).powerOff(SceneKit.B);
    cluster.until("k = 0", SceneKit.seconds(10), () -> cluster.state().sync().isAlone());
    cluster.runFor(SceneKit.seconds(5));

    cluster.setJournalBack(SceneKit.W, SceneKit.seconds(10)).powerOff(SceneKit.A);
    cluster.powerOn(SceneKit.W).powerOn(SceneKit.B).runFor(SceneKit.seconds(30));
    cluster.requireNothingLost();

    cluster.powerOn(SceneKit.A).settle();
  }
}
