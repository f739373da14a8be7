package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Placements of nodes in the zones east, west and north. A layout such as 2+2+witness gives the
 * number of data nodes in each of these zones, in that order. The node w is a witness.
 */
public enum ZoneLayout {
  /** 1+1+witness. */
  PAIR_AND_WITNESS("a", "b", "w"),
  /** 1+1+1. */
  THREE_SINGLES("a", "b", "c"),
  /** 2+2+witness. */
  TWO_PAIRS_AND_WITNESS("a b", "c d", "w"),
  /** 2+2+1. */
  TWO_PAIRS_AND_SINGLE("a b", "c d", "e"),
  /** 2+1, in which east has the majority. */
  PAIR_AND_SINGLE("a b", "c", ""),
  /**
   * 3+1+witness, in which east has the majority. With the primary in east, it takes three
   * synchronous standbys to get every commit into a second zone.
   */
  TRIPLE_SINGLE_AND_WITNESS("a b c", "d", "w");

  public static final Zone EAST = new Zone("east");
  public static final Zone WEST = new Zone("west");
  public static final Zone NORTH = new Zone("north");
  private static final NodeId WITNESS = new NodeId("w");

  private final String east;
  private final String west;
  private final String north;

  ZoneLayout(String east, String west, String north) {
    this.east = east;
    this.west = west;
    this.north = north;
  }

  /**
   * Returns the settings with the nodes of this layout. If the settings have spare nodes, they are
   * replaced by two: f in east and g in west.
   */
  public WorldSettings of(WorldSettings settings) {
    TreeMap<NodeId, Zone> zones = new TreeMap<>();
    nodes(east).forEach(node -> zones.put(node, EAST));
    nodes(west).forEach(node -> zones.put(node, WEST));
    nodes(north).forEach(node -> zones.put(node, NORTH));
    WorldSettings placed =
        settings.withNodes(
            zones.keySet().stream().filter(node -> !node.equals(WITNESS)).toList(),
            zones.keySet().stream().filter(WITNESS::equals).toList());
    if (settings.spares().isEmpty()) {
      return placed.inZones(zones);
    }
    List<NodeId> spares = nodes("f g");
    zones.put(spares.getFirst(), EAST);
    zones.put(spares.getLast(), WEST);
    return placed.withSpares(spares).inZones(zones);
  }

  private static List<NodeId> nodes(String names) {
    return Stream.of(names.split(" ")).filter(name -> !name.isEmpty()).map(NodeId::new).toList();
  }
}
