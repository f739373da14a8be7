package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L6: the standby is off, and the primary commits alone. The witness's journal is then restored to
 * a copy from before k = 0, and the primary dies. According to the ledger of the two remaining
 * nodes, the standby has every commit.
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
