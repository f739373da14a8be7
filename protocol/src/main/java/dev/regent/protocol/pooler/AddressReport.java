package dev.regent.protocol.pooler;

import dev.regent.protocol.NodeId;
import java.util.Optional;

/**
 * A data node's report on the pooler's virtual IP address (E1).
 *
 * @param address the address that this report is about, with its prefix length
 * @param ready whether the node's pooler works, so that the node can take or keep the address
 * @param generation present while the node holds the address. If two nodes hold it, this number
 *     shows which took it later: a node that takes the address chooses a higher number than any
 *     that it knows of. It is zero if the daemon found the address on the machine at its start.
 * @param otherHolder another node that has recently told this one that it holds the address
 */
public record AddressReport(
    String address, boolean ready, Optional<Long> generation, Optional<NodeId> otherHolder) {
  public boolean holds() {
    return generation.isPresent();
  }
}
