package dev.regent.simulation.harness.hosts;

import java.util.List;
import java.util.stream.Stream;

/** The kind of packets that the firewall drops in a network fault. */
public enum Traffic {
  ALL(""),
  /**
   * All traffic on the cluster ports: the daemons' messages, their cluster membership protocol, and
   * the guards' lease renewals.
   */
  CONTROL("7400-7401"),
  /** Replication and all other traffic on PostgreSQL's port. */
  REPLICATION("5432");

  private final String ports;

  Traffic(String ports) {
    this.ports = ports;
  }

  /** Returns the nftables matches for this traffic, by destination port and by source port. */
  List<String> matches() {
    return ports.isEmpty()
        ? List.of("")
        : Stream.of("dport", "sport")
            .map(side -> " meta l4proto { tcp, udp } th %s %s".formatted(side, ports))
            .toList();
  }
}
