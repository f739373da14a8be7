package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;
import java.util.BitSet;

/** A2: a standby that has served clients without Regent is neither rewound nor copied. */
public final class CommitsByHand implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1).powerOff(A).powerOff(B);
    new ByHand(cluster.world().server(B)).serveAlone(50);
    BitSet rows = cluster.world().server(B).facts().rowsHere();
    cluster.powerOn(A).expectService(seconds(30));
    cluster.powerOn(B).runFor(seconds(30));
    require(cluster.world().server(B).facts().rowsHere().equals(rows), "b keeps its rows");
  }
}
