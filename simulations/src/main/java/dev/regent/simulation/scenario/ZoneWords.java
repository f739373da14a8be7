package dev.regent.simulation.scenario;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.simulation.world.WorldSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the zones of a scenario file, and turns a step about a zone into steps about its nodes. */
final class ZoneWords {
  private static final String ZONE = "zone";

  private ZoneWords() {}

  /** Reads a section such as {@code east = [a, b], west = [c, d]}. */
  static WorldSettings read(ScenarioText section, WorldSettings settings) {
    TreeMap<NodeId, Zone> zones = new TreeMap<>();
    List<String> free = new ArrayList<>(Scenario.names(settings));
    for (String name : section.keys()) {
      Optional<Zone> zone = Zone.parse(name);
      if (zone.isEmpty() || section.list(name).isEmpty()) {
        section.refuseKey(name, "no zone with nodes: " + name, Zone.ALLOWED + ", with a list");
        continue;
      }
      for (ScenarioText.Element node : section.list(name)) {
        if (free.remove(node.text())) {
          zones.put(new NodeId(node.text()), zone.get());
        } else {
          section.refuseLine(
              node.line(), "no node without a zone: " + node.text(), String.join(", ", free));
        }
      }
    }
    return settings.inZones(zones);
  }

  /**
   * Expands the words of a step that names a zone, such as {@code power off zone east}, into one
   * step for each node of that zone. A step that names no zone is returned as it is. The exception
   * is {@code isolate zone}, which becomes cuts between the zone's nodes and all others, so that
   * the zone's own nodes still reach each other.
   */
  static List<List<String>> expand(List<String> said, WorldSettings settings) {
    for (int i = 0; i + 1 < said.size(); i++) {
      List<String> inside = said.get(i).equals(ZONE) ? nodes(said.get(i + 1), settings) : List.of();
      if (!inside.isEmpty()) {
        List<String> before = said.subList(0, i);
        List<String> after = said.subList(i + 2, said.size());
        return before.equals(List.of("isolate")) && after.isEmpty()
            ? cutsAround(inside, settings)
            : inside.stream()
                .map(node -> Stream.of(before, List.of(node), after).flatMap(List::stream).toList())
                .flatMap(sentence -> expand(sentence, settings).stream())
                .toList();
      }
    }
    return List.of(said);
  }

  private static List<String> nodes(String zone, WorldSettings settings) {
    return Zone.parse(zone).stream()
        .flatMap(known -> settings.nodesIn(known).stream())
        .map(NodeId::name)
        .toList();
  }

  private static List<List<String>> cutsAround(List<String> inside, WorldSettings settings) {
    return Scenario.names(settings).stream()
        .filter(other -> !inside.contains(other))
        .flatMap(other -> inside.stream().map(node -> List.of("cut", node, "<->", other)))
        .toList();
  }
}
