package dev.regent.agent.service.pooler.core;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * A node's contact with the rest of the cluster at one moment.
 *
 * @param missesPrimary whether the ledger has a primary whose daemon this node does not hear
 * @param electionLimit how long the node may be without a majority before it counts as cut off
 * @param revocationLimit how long the majority may need to revoke a primary that is lost
 */
public record Contact(
    boolean hasMajority, boolean missesPrimary, Duration electionLimit, Duration revocationLimit) {
  /**
   * The value for a pooler on a machine outside the cluster. That pooler never closes a port,
   * because its clients have no other pooler to go to.
   */
  public static final Contact FULL = new Contact(true, false, Duration.ZERO, Duration.ZERO);

  /**
   * Derives the contact and its limits from a voter's state.
   *
   * <p>The node should count as cut off at about the time when the other voters would suspect that
   * it has failed. The election limit starts only when the node notices that it has lost its
   * majority, which takes one election timeout. The limit is therefore the voters' waiting time
   * minus one election timeout, but at least two election timeouts.
   *
   * <p>The revocation limit allows for voters that have just started, which wait longer before they
   * revoke a primary (V3).
   */
  public static Contact of(VoterState voter, boolean hasMajority, Predicate<NodeId> isHeard) {
    LeaseTimings lease = voter.setup().lease();
    Duration timeout = voter.setup().election().electionTimeout();
    boolean missesPrimary =
        voter
            .replica()
            .state()
            .filter(state ->
                state.phase() instanceof Phase.Primary primary
                    && !isHeard.test(primary.holder().node()))
            .isPresent();
    return new Contact(
        hasMajority,
        missesPrimary,
        Collections.max(List.of(lease.patience().minus(timeout), timeout.multipliedBy(2))),
        lease.ttl().multipliedBy(2).plus(timeout));
  }
}
