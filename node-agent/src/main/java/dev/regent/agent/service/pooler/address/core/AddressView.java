package dev.regent.agent.service.pooler.address.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a data node knows when it decides about the pooler's address.
 *
 * @param verdict whether clients should use this node's pooler, and if not, why
 * @param canHold whether the machine has a network device in the address's subnet, whose link is
 *     up, and may configure it
 * @param paused whether automatic failover is paused, so that a primary serves without a majority
 * @param primary the node that may be the primary according to the ledger
 * @param others the other data nodes
 */
public record AddressView(
    NodeId self,
    PoolerVerdict verdict,
    boolean canHold,
    boolean majority,
    boolean paused,
    Optional<NodeId> primary,
    List<Peer> others,
    Timings timings,
    MonotonicTime now) {

  /**
   * Another data node, as of its last report.
   *
   * @param age how long ago that report arrived
   * @param report absent if that report says nothing about this address
   * @param target the node to which its pooler sends transactions
   * @param answers false if its pooler's port has just failed to accept a connection
   */
  public record Peer(
      NodeId node,
      Duration age,
      Optional<AddressReport> report,
      Optional<NodeId> target,
      boolean answers) {
    boolean holds() {
      return report.filter(AddressReport::holds).isPresent();
    }

    boolean isReady() {
      return report.filter(AddressReport::ready).isPresent();
    }

    long generation() {
      return report.flatMap(AddressReport::generation).orElse(0L);
    }
  }

  /** The two timings of the cluster from which the waits for other nodes' reports are derived. */
  public record Timings(Duration reportInterval, Duration electionTimeout) {
    /**
     * Returns the time without a report after which another node counts as silent. If this node
     * itself is cut off, it notices the loss of its majority before this time has passed.
     */
    public Duration silence() {
      return reportInterval.plus(electionTimeout.multipliedBy(2));
    }

    /** Returns the time within which a node hears from every node that can reach it. */
    public Duration settling() {
      return reportInterval.multipliedBy(2);
    }
  }

  boolean isHeard(Peer peer) {
    return peer.age().compareTo(timings.silence()) <= 0;
  }

  List<Peer> heard() {
    return others.stream().filter(this::isHeard).toList();
  }

  /** Returns the silent nodes that held the address, and whose kernel may still have it. */
  List<Peer> silentHolders() {
    return others.stream()
        .filter(peer -> peer.holds() && !isHeard(peer))
        .filter(peer -> peer.age().compareTo(AddressChoice.LIFETIME) <= 0)
        .toList();
  }
}
