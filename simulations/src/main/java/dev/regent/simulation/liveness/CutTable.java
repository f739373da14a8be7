package dev.regent.simulation.liveness;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists every {@link Cut partial network failure} of a three-node cluster, combined with every
 * leader and every primary. Each combination occurs once with fast and once with slow links to the
 * {@link Cut#third() third node}. If one link is cut, that is the node at neither end of it.
 */
public final class CutTable {
  /**
   * The time within which a cluster whose network stays cut must have a primary that keeps
   * accepting writes, and that the leader's decisions reach.
   */
  public static final Duration BOUND = Duration.ofSeconds(15);

  private CutTable() {}

  /**
   * One initial situation.
   *
   * @param slow whether messages to and from the third node take up to {@link CutRun#SLOW}
   */
  public record Row(Cut cut, NodeId leader, NodeId primary, boolean slow) {
    @Override
    public String toString() {
      return "%s, leader %s, primary %s, %s third node"
          .formatted(cut.name(), leader, primary, slow ? "slow" : "fast");
    }
  }

  /** Returns all rows, ordered by cut, leader and primary. */
  public static List<Row> rows() {
    WorldSettings settings = WorldSettings.usual(1);
    List<NodeId> nodes = Cluster.of(settings).world().nodes().stream().map(n -> n.id()).toList();
    List<Row> rows = new ArrayList<>();
    for (Cut cut : Cut.all(nodes.stream().sorted().toList())) {
      for (NodeId leader : nodes) {
        for (NodeId primary : settings.dataNodes()) {
          rows.add(new Row(cut, leader, primary, false));
          rows.add(new Row(cut, leader, primary, true));
        }
      }
    }
    return List.copyOf(rows);
  }
}
