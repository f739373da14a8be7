package dev.regent.agent.service.pooler;

import dev.regent.agent.service.pooler.core.Contact;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerPort;
import java.util.Optional;
import java.util.function.Predicate;

/** What a pooler knows about the servers at one moment. */
interface Routes {
  /** A node's request that poolers finish their transactions on its server. */
  record Drain(NodeId node, long id) {}

  /**
   * Returns the node to which a port should send its statements, or nothing if its clients have to
   * wait.
   *
   * @param current the node to which the port has sent them so far
   * @param answers whether a node's PostgreSQL still seems usable for this port although its daemon
   *     has stopped reporting. It must at least accept TCP connections.
   */
  Optional<NodeId> target(PoolerPort kind, Optional<NodeId> current, Predicate<NodeId> answers);

  /** Returns the node that is expected to take writes next, if that is known. */
  default Optional<NodeId> successor() {
    return Optional.empty();
  }

  /** Returns whether the primary is known to be preparing a planned stop. */
  default boolean isSwitchingOver() {
    return false;
  }

  /**
   * Returns whether this machine reaches a majority of the voters and the primary. That decides
   * whether a port without a server keeps its clients waiting or closes.
   */
  default Contact contact() {
    return Contact.FULL;
  }

  /** Returns whether there is recent news from a node. */
  boolean isHeard(NodeId node);

  /** Returns whether the ledger is known not to allow a node to be the primary. */
  boolean isDeposed(NodeId node);

  /**
   * Returns the request of a node that is about to stop its server. If there are several, the
   * primary's comes first.
   */
  Optional<Drain> drain();
}
