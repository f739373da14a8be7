package dev.regent.controller.role.outlook;

import dev.regent.controller.role.outlook.Placement.Node;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Describes how a membership change affects which zones may fail, that is, could be lost without a
 * lasting outage or lost commits (see {@link ZoneLoss}). The comparison assumes that all nodes are
 * healthy, because the change outlasts the present faults.
 */
public final class ZoneForecast {
  private ZoneForecast() {}

  /**
   * Returns the effect of an event that adds or removes a node, or changes its vote or its zone.
   * The result is empty for other events, if no node has a zone before the event, and if no primary
   * has been promoted yet.
   *
   * @param configured the number of synchronous standbys in the configuration
   */
  public static Optional<String> of(DatabaseState state, int configured, LedgerEvent event) {
    return Placement.of(state, configured)
        .flatMap(
            before -> nodesAfter(state, before.nodes(), event).map(after -> text(before, after)));
  }

  /** Returns the effect of one more node. */
  public static String adding(Placement before, Node node) {
    return text(before, Stream.concat(before.nodes().stream(), Stream.of(node)).toList());
  }

  private static Optional<List<Node>> nodesAfter(
      DatabaseState state, List<Node> nodes, LedgerEvent event) {
    if (event instanceof LedgerEvent.NodeAdded added) {
      Node node = Placement.node(state, added.member());
      return Optional.of(Stream.concat(nodes.stream(), Stream.of(node)).toList());
    }
    if (event instanceof LedgerEvent.NodeLeaving leaving) {
      return Optional.of(nodes.stream().filter(node -> !node.id().equals(leaving.node())).toList());
    }
    if (event instanceof LedgerEvent.VoteOrdered(var id, var votes, var _)) {
      return changed(nodes, id, node -> new Node(id, node.zone(), node.kind(), votes));
    }
    return event instanceof LedgerEvent.ZoneChanged(var id, var zone, var _)
        ? changed(nodes, id, node -> new Node(id, zone, node.kind(), node.votes()))
        : Optional.empty();
  }

  private static Optional<List<Node>> changed(
      List<Node> nodes, NodeId id, UnaryOperator<Node> change) {
    return Optional.of(
        nodes.stream().map(node -> node.id().equals(id) ? change.apply(node) : node).toList());
  }

  private static String text(Placement before, List<Node> nodes) {
    Placement after = before.with(nodes);
    List<Zone> earlier = ZoneLoss.survivable(before);
    List<Zone> later = ZoneLoss.survivable(after);
    String answer = ZoneOutlook.text(later, after.zones());
    String previous = ZoneOutlook.text(earlier, before.zones());
    if (answer.equals(previous)) {
      return "with all nodes healthy, %s, as before".formatted(answer);
    }
    return "with all nodes healthy, %s (before: %s)".formatted(answer, previous)
        + after.zones().stream()
            .filter(earlier::contains)
            .flatMap(zone ->
                ZoneLoss.whenHealthy(after, zone).obstacle().stream()
                    .map(why -> "; zone %s must no longer fail: %s".formatted(zone, why.text())))
            .reduce("", String::concat);
  }
}
