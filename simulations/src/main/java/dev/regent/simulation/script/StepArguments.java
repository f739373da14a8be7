package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.scenario.Times;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Link;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Volume;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The arguments of one step of a scenario, and the parts of the simulated world that they name.
 *
 * @param cast maps each role that a scenario may use, such as {@code primary}, to a node's name
 * @param places the step's arguments as text, in order
 */
record StepArguments(World world, SortedMap<String, String> cast, List<String> places) {
  NodeId node(int place) {
    return node(places.get(place));
  }

  private NodeId node(String word) {
    return new NodeId(cast.getOrDefault(word, word));
  }

  Optional<NodeId> target(int place) {
    return Optional.of(node(place));
  }

  List<NodeId> nodes(int place) {
    String words = places.get(place);
    return words.equals("nobody")
        ? List.of()
        : Stream.of(words.split("/")).map(this::node).toList();
  }

  void byHand(Consumer<ByHand> what) {
    server(server -> what.accept(new ByHand(server)));
  }

  void volumes(Consumer<Volume> what) {
    what.accept(machine().disk().volume());
    server(server -> what.accept(server.volume()));
  }

  Node machine() {
    return world.node(node(0));
  }

  void server(Consumer<Postgres> what) {
    server(0, what);
  }

  void server(int place, Consumer<Postgres> what) {
    world.node(node(place)).postgres().ifPresent(what);
  }

  int number() {
    return Integer.parseInt(places.getFirst());
  }

  void oneWay(int first, Consumer<Link> what) {
    what.accept(world.sim().network().link(node(first), node(first + 1)));
  }

  void bothWays(int first, Consumer<Link> what) {
    oneWay(first, what);
    what.accept(world.sim().network().link(node(first + 1), node(first)));
  }

  int percent() {
    return Integer.parseInt(places.getFirst().replace("%", ""));
  }

  Duration time(int place) {
    return Times.parse(places.get(place)).orElseThrow();
  }

  long nanos(int place) {
    return Math.max(Nanos.MILLI, Nanos.of(time(place)));
  }
}
