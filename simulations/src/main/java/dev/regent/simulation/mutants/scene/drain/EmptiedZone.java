package dev.regent.simulation.mutants.scene.drain;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;
import dev.regent.simulation.steps.DrainSteps;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/** Z6: the primary's zone is drained and then loses its power, which no client notices. */
public final class EmptiedZone implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(ZoneLayout.TWO_PAIRS_AND_SINGLE.of(WorldSettings.usual(61)));
    List<NodeId> east = cluster.world().settings().nodesIn(ZoneLayout.EAST);
    SceneKit.require(east.contains(cluster.primary()), "the primary is in the east");
    SceneKit.require(east.contains(cluster.leader()), "the leader is in the east");
    cluster.ask(DrainSteps.drain(ZoneLayout.EAST)).runFor(SceneKit.seconds(20));
    SceneKit.require(!east.contains(cluster.primary()), "the primary has moved");
    SceneKit.require(!east.contains(cluster.leader()), "the leader has moved");
    SceneKit.require(east.stream().noneMatch(cluster.state()::countsOn), "S has moved");

    int entries = cluster.events().size();
    east.forEach(cluster::powerOff);
    for (int step = 0; step < 50; step++) {
      int before = cluster.world().acknowledged();
      cluster.runFor(SceneKit.millis(300));
      SceneKit.require(cluster.world().acknowledged() > before, "no commit stalls");
    }
    SceneKit.require(cluster.events().size() == entries, "the ledger has nothing to change");

    east.forEach(cluster::powerOn);
    cluster.ask(DrainSteps.undrain(ZoneLayout.EAST)).settle().requireNothingLost();
  }
}
