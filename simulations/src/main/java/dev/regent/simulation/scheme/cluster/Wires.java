package dev.regent.simulation.scheme.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.Link;
import dev.regent.simulation.world.base.SimNetwork;
import dev.regent.simulation.world.base.SplitMix;
import java.util.List;
import java.util.function.Consumer;

/**
 * The two networks of a cluster: one for the high-availability daemons, such as keepalived or
 * Patroni, and one for PostgreSQL servers and clients. A fault can cut the heartbeats on the first,
 * or replication on the second, without affecting the other.
 */
public final class Wires {
  /** The clients' location, beyond the switch to which all nodes are connected. */
  public static final NodeId CLIENTS = new NodeId("clients");

  private final SimNetwork control;
  private final SimNetwork data;
  private final List<NodeId> nodes;

  Wires(Agenda agenda, SplitMix random, List<NodeId> nodes) {
    this.control = new SimNetwork(agenda, random.fork());
    this.data = new SimNetwork(agenda, random.fork());
    this.nodes = List.copyOf(nodes);
  }

  /** Sends a datagram between daemons. It may be lost, delayed or duplicated. */
  public void send(NodeId from, NodeId to, Runnable arrival) {
    control.send(from, to, arrival);
  }

  /** Returns whether the daemons of two nodes can keep a connection. */
  public boolean daemonsConnect(NodeId from, NodeId to) {
    return from.equals(to) || control.connects(from, to);
  }

  /** Returns whether a server or a client can keep a connection to a server. */
  public boolean serversConnect(NodeId from, NodeId to) {
    return from.equals(to) || data.connects(from, to);
  }

  /** Returns whether a node's frames reach the clients. */
  boolean reachesClients(NodeId from) {
    return data.link(from, CLIENTS).carriesStreams();
  }

  /** Cuts a node off from all other nodes and the clients, in both directions. */
  public void isolate(NodeId node) {
    for (NodeId other : nodes) {
      if (!other.equals(node)) {
        cut(node, other);
        cut(other, node);
      }
    }
    cut(node, CLIENTS);
    cut(CLIENTS, node);
  }

  /** Restores the link between the clients and this node. */
  public void reconnectClients(NodeId node) {
    both(node, CLIENTS, Link::heal);
    both(CLIENTS, node, Link::heal);
  }

  /** Cuts all traffic in this direction. */
  public void cut(NodeId from, NodeId to) {
    both(from, to, link -> link.cut(true));
  }

  /** Cuts only the daemons' traffic in this direction. */
  public void cutHeartbeats(NodeId from, NodeId to) {
    control.link(from, to).cut(true);
  }

  /** Cuts only replication in this direction. */
  public void cutReplication(NodeId from, NodeId to) {
    data.link(from, to).cutStreams(true);
  }

  /** Changes the links of both networks in this direction. */
  public void both(NodeId from, NodeId to, Consumer<Link> change) {
    change.accept(control.link(from, to));
    change.accept(data.link(from, to));
  }

  /** Repairs all links. */
  public void heal() {
    control.heal();
    data.heal();
  }
}
