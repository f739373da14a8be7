package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import java.net.URI;
import java.util.Optional;

/**
 * One node of a cluster on this machine.
 *
 * @param ports the node's ports; a witness has its WAL store on the port that a data node gives to
 *     PostgreSQL
 * @param network the network namespace of its processes, or empty for this machine's own
 */
public record NodePlan(
    NodeId id,
    boolean witness,
    String address,
    Ports ports,
    NodeFiles files,
    Optional<String> network) {

  /**
   * The ports on the node's own address. PostgreSQL also listens on 127.0.0.1, so nodes in the same
   * network namespace need different PostgreSQL ports.
   */
  public record Ports(int http, int cluster, int postgres) {}

  public URI http() {
    return URI.create("http://%s:%d".formatted(address, ports.http()));
  }
}
