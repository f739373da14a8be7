package dev.regent.simulation.search.lease;

import dev.regent.simulation.search.model.SentMessage;
import java.util.List;

/** The actions of a data node that need no message. */
final class NodeActions {
  /** The actions that are possible in every state, although they usually change nothing. */
  static final List<NodeAction> ANY_TIME =
      List.of(
          new NodeAction.Wake(),
          new NodeAction.Look(),
          new NodeAction.Work(),
          new NodeAction.Fence(),
          new NodeAction.Tick());

  static final List<NodeAction> DEATHS = List.of(new NodeAction.Restart(), new NodeAction.Reboot());

  private NodeActions() {}

  static String words(NodeAction act) {
    return switch (act) {
      case NodeAction.Hear(SentMessage post) -> " hears " + post;
      case NodeAction.Wake() -> "'s agent looks at the clock";
      case NodeAction.Look() -> "'s agent looks at PostgreSQL";
      case NodeAction.Work() -> " carries its job out";
      case NodeAction.Fence() -> " carries its fence out";
      case NodeAction.Tick() -> "'s guard looks at the clock";
      case NodeAction.Restart() -> "'s daemon dies and comes back";
      case NodeAction.Reboot() -> "'s machine dies and comes back";
    };
  }
}
