package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L6: the standby is off, and the primary acknowledges alone. An older copy of the witness's
 * journal is restored, from before k = 0, and the primary dies. The two that are left hold a ledger
 * in which the standby has everything.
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
