package dev.regent.simulation.world.base;

import dev.regent.protocol.NodeId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The network between the nodes. Messages can be lost, delayed, duplicated and reordered, whereas
 * connections can only stall.
 */
public final class SimNetwork {
  private static final long LATEST = 10 * Nanos.SECOND;
  private static final long RETRANSMIT = 200 * Nanos.MILLI;

  private final Agenda agenda;
  private final SplitMix random;
  private final SortedMap<NodeId, SortedMap<NodeId, Link>> links = new TreeMap<>();
  private final SortedSet<NodeId> silent = new TreeSet<>();

  public SimNetwork(Agenda agenda, SplitMix random) {
    this.agenda = agenda;
    this.random = random;
  }

  public Link link(NodeId from, NodeId to) {
    return links
        .computeIfAbsent(from, node -> new TreeMap<>())
        .computeIfAbsent(to, node -> new Link());
  }

  /** Sends a message. Each copy that gets through has its own delay. */
  public void send(NodeId from, NodeId to, Runnable arrival) {
    if (from.equals(to)) {
      agenda.after(20 * Nanos.MICRO, arrival);
      return;
    }
    Link link = link(from, to);
    if (random.percent(link.latePercent)) {
      long delay = random.between(Nanos.MILLI, LATEST);
      agenda.after(delay, () -> arriveUnlessCut(link, arrival));
      return;
    }
    if (!link.carriesMessages() || random.percent(link.lossPercent)) {
      return;
    }
    agenda.after(delay(link), arrival);
    if (random.percent(link.duplicatePercent)) {
      agenda.after(delay(link), arrival);
    }
  }

  private static void arriveUnlessCut(Link link, Runnable arrival) {
    if (link.carriesMessages()) {
      arrival.run();
    }
  }

  /**
   * Marks a machine as powered off or on. While it is off, its connections stall without a reset.
   */
  public void silence(NodeId node, boolean is) {
    if (is) {
      silent.add(node);
    } else {
      silent.remove(node);
    }
  }

  /** Returns whether a connection between the two nodes works in both directions. */
  public boolean connects(NodeId a, NodeId b) {
    return carries(a, b) && carries(b, a);
  }

  /** Returns whether a connection's bytes get through in this direction. */
  public boolean carries(NodeId from, NodeId to) {
    return link(from, to).carriesStreams() && !silent.contains(from) && !silent.contains(to);
  }

  /** Returns the delay of a connection's bytes. Packet loss adds retransmissions. */
  public long streamDelay(NodeId from, NodeId to) {
    Link link = link(from, to);
    long delay = delay(link);
    while (random.percent(Math.min(60, link.lossPercent))) {
      delay += RETRANSMIT;
    }
    return delay;
  }

  public void heal() {
    links.values().forEach(row -> row.values().forEach(Link::heal));
  }

  private long delay(Link link) {
    return random.between(link.delayMin, link.delayMax);
  }
}
