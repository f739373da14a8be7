package dev.regent.simulation.mutants.scene.drain;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.ZoneLayout;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;
import java.util.Optional;

/**
 * Z5: a switchover without a target stays in the primary's zone. The standbys in the other zone
 * have names that sort first, so one of them would be chosen if zones were ignored.
 */
public final class SuccessorInTheZone implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(ZoneLayout.TWO_PAIRS_AND_WITNESS.of(WorldSettings.usual(64)));
    List<NodeId> west = cluster.world().settings().nodesIn(ZoneLayout.WEST);
    cluster.ask(
        new Command.Switchover(Optional.empty(), false, "ann", Optional.of(ZoneLayout.WEST)));
    for (int round = 0; round < 3; round++) {
      NodeId primary = cluster.expectPrimaryOtherThan(cluster.primary(), SceneKit.seconds(10));
      SceneKit.require(west.contains(primary), primary + " is in the west");
      cluster.settle().ask(new Command.Switchover(Optional.empty(), false, "ann"));
    }
  }
}
