package dev.regent.simulation.world.node;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SimNetwork;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The Ethernet segment that the machines share with their clients. It tracks which interfaces have
 * the VIP, and where the clients' ARP cache points.
 *
 * <p>Clients keep sending to the cached node until a gratuitous ARP updates the cache, or until
 * that node has not answered for a minute.
 */
public final class Segment {
  private static final long STALE = 60 * Nanos.SECOND;

  private final Agenda agenda;
  private final SimNetwork network;
  private final SortedMap<NodeId, NetworkCard> cards = new TreeMap<>();
  private final SortedSet<NodeId> unheard = new TreeSet<>();
  private Optional<NodeId> believed = Optional.empty();
  private long confirmedAt;

  public Segment(Agenda agenda, SimNetwork network) {
    this.agenda = agenda;
    this.network = network;
  }

  /** Returns the network interface of a machine. */
  NetworkCard card(NodeId node) {
    return cards.computeIfAbsent(node, _ -> new NetworkCard(agenda));
  }

  /** Returns whether duplicate address detection finds the VIP on another node (P1). */
  boolean isTaken(NodeId asking) {
    return cards.entrySet().stream()
        .filter(other -> !other.getKey().equals(asking) && other.getValue().answersForVip())
        .anyMatch(other -> network.connects(asking, other.getKey()));
  }

  /** Sends a gratuitous ARP, which reaches every client unless the network drops it. */
  void announce(NodeId node) {
    if (!unheard.contains(node)) {
      believe(node);
    }
  }

  private void believe(NodeId node) {
    believed = Optional.of(node);
    confirmedAt = agenda.now();
  }

  /** Drops this node's announcements from now on. */
  public void lose(NodeId node) {
    unheard.add(node);
  }

  /** Delivers all announcements again. */
  public void heal() {
    unheard.clear();
  }

  /** Returns whether a client that sends to the VIP now reaches this node. */
  public boolean leadsTo(NodeId node) {
    if (believed.filter(it -> card(it).answersForVip()).isPresent()) {
      confirmedAt = agenda.now();
    } else if (agenda.now() - confirmedAt >= STALE) {
      cards.entrySet().stream()
          .filter(each -> each.getValue().answersForVip())
          .findFirst()
          .ifPresent(holder -> believe(holder.getKey()));
    }
    return believed.filter(node::equals).isPresent() && card(node).answersForVip();
  }
}
