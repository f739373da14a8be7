package dev.regent.simulation.scheme.cluster;

import dev.regent.simulation.scenario.Recording.Ack;
import dev.regent.simulation.world.base.Nanos;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The writing clients. An external client writes to the virtual IP address, at the node that its
 * ARP table names; it measures the service as applications see it. Local sessions on each node
 * write for as long as their server commits, and so reveal the writes that are lost when there are
 * two primaries.
 */
public final class SchemeClients {
  static final long EACH = 20 * Nanos.MILLI;

  private final SchemeCluster cluster;
  private final List<Ack> service = new ArrayList<>();
  private final BitSet acknowledged = new BitSet();
  private Function<SchemeHost, Optional<SchemeHost>> route = Optional::of;
  private SchemeHost arpEntry;
  private boolean arpRefused;
  private int rows;

  SchemeClients(SchemeCluster cluster, SchemeHost vipAtRest) {
    this.cluster = cluster;
    this.arpEntry = vipAtRest;
  }

  /**
   * Sets the server to which the holder of the virtual IP address forwards clients. By default,
   * clients reach the holder's own server.
   */
  public void route(Function<SchemeHost, Optional<SchemeHost>> other) {
    route = other;
  }

  /** Makes the network ignore gratuitous ARP, as cloud networks do. */
  public void refuseArp() {
    arpRefused = true;
  }

  /** Points the client's ARP entry to this node, if the announcement reaches the client. */
  public void gratuitousArp(SchemeHost from) {
    if (!arpRefused && cluster.wires().reachesClients(from.id())) {
      arpEntry = from;
    }
  }

  void start() {
    cluster.after(cluster.random().between(1, EACH), this::writeToVip);
    for (SchemeHost host : cluster.dataHosts()) {
      cluster.after(cluster.random().between(1, EACH), () -> writeLocally(host));
    }
  }

  private void writeToVip() {
    SchemeHost door = arpEntry;
    boolean isThere =
        door.runs() && door.hasVip() && cluster.wires().serversConnect(Wires.CLIENTS, door.id());
    if (isThere) {
      route.apply(door).ifPresent(server -> write(server, true));
    }
    cluster.after(EACH, this::writeToVip);
  }

  private void writeLocally(SchemeHost host) {
    write(host, false);
    cluster.after(EACH, () -> writeLocally(host));
  }

  private void write(SchemeHost server, boolean isService) {
    if (!server.database().isPrimary()) {
      return;
    }
    int row = rows++;
    server
        .database()
        .write(
            row,
            () -> {
              acknowledged.set(row);
              if (isService) {
                service.add(new Ack(cluster.now(), server.id().name()));
              }
            });
  }

  /** Writes a row that no client waits for, and returns its number. */
  public int writeUnasked(SchemeHost server) {
    int row = rows++;
    server.database().write(row, () -> {});
    return row;
  }

  List<Ack> service() {
    return service;
  }

  /** Returns how many acknowledged rows this log lacks. */
  int missing(BitSet log) {
    BitSet lost = (BitSet) acknowledged.clone();
    lost.andNot(log);
    return lost.cardinality();
  }
}
