package dev.regent.simulation.steps;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.node.Node;
import java.util.List;
import java.util.function.BiConsumer;

/** The random faults that affect a whole zone, and the command that sets a node's zone. */
public final class ZoneSteps {
  private final World world;
  private final SplitMix random;
  private final BiConsumer<StepVerb, String[]> act;

  public ZoneSteps(World world, SplitMix random, BiConsumer<StepVerb, String[]> act) {
    this.world = world;
    this.random = random;
    this.act = act;
  }

  /** Returns the command that puts the node into a zone, or into none. */
  public static Command put(NodeId node, String zone) {
    return new Command.SetZone(node, Zone.parse(zone), "the scenario");
  }

  /**
   * Powers a random zone off, or cuts it off in one or both directions. Returns the action that
   * repairs the fault.
   */
  public Runnable strike() {
    List<NodeId> inside = world.settings().nodesIn(random.oneOf(world.settings().zoneNames()));
    if (random.percent(40)) {
      List<NodeId> awake = inside.stream().filter(node -> !world.node(node).isFrozen()).toList();
      awake.forEach(node -> act(StepVerb.POWER_OFF, node.name()));
      return () -> awake.forEach(node -> act(StepVerb.POWER_ON, node.name()));
    }
    boolean outward = random.percent(75);
    boolean inward = !outward || random.percent(67);
    links(StepVerb.CUT, inside, outward, inward);
    return () -> links(StepVerb.RECONNECT, inside, outward, inward);
  }

  /**
   * Moves a node into a random zone or into none, and returns the action that restores its own
   * zone.
   */
  public Runnable mislabel(NodeId node) {
    Zone other = random.oneOf(world.settings().zoneNames());
    act(StepVerb.SET_ZONE, node.name(), random.percent(40) ? Zone.NONE : other.name());
    Zone own = world.settings().zones().getOrDefault(node, other);
    return () -> act(StepVerb.SET_ZONE, node.name(), own.name());
  }

  private void links(StepVerb verb, List<NodeId> inside, boolean outward, boolean inward) {
    for (Node other : world.nodes()) {
      for (NodeId node : inside.contains(other.id()) ? List.<NodeId>of() : inside) {
        if (outward) {
          act(verb, node.name(), other.id().name());
        }
        if (inward) {
          act(verb, other.id().name(), node.name());
        }
      }
    }
  }

  private void act(StepVerb verb, String... places) {
    act.accept(verb, places);
  }
}
