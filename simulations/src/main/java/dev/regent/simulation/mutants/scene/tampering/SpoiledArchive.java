package dev.regent.simulation.mutants.scene.tampering;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.TimelineId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.SimArchive;

/** A3: the archive has a foreign timeline when a standby starts, and hangs at the failover. */
public final class SpoiledArchive implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    TimelineId foreign = cluster.state().highestTimeline().next();
    SimArchive archive = cluster.world().server(B).archive();
    archive.addForeignTimeline(cluster.world().server(A), foreign);
    cluster.runFor(seconds(31)).powerOff(B).powerOn(B).settle();
    require(!cluster.world().hasRollback(), "b has stayed on the primary's timeline");
    archive.hang(true);
    cluster.powerOff(A).expectPrimary(B, seconds(10)).requireNothingLost();
    require(cluster.world().server(B).timeline().compareTo(foreign) > 0, "the number is skipped");
  }
}
