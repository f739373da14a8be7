package dev.regent.agent.guard.core.renewal;

import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.state.VoterSet;
import java.time.Duration;
import java.util.List;

/**
 * What a guard needs to renew a lease by itself (G4).
 *
 * @param voters the set in which acknowledgments are counted (L7)
 * @param keepers replace those of the same nodes. The guard keeps the others, because a new daemon
 *     gets no permit from a voter whose daemon is away.
 * @param open whether the daemon has seen the server admit clients as the primary
 */
public record RenewalPlan(
    Token token, VoterSet voters, List<Keeper> keepers, Timing timing, boolean open) {
  /** A voter's permit, and how long after the sending of an acknowledged round the guard kills. */
  public record Keeper(Voter voter, Permit permit, Duration validFor) {}

  /**
   * The timings of the lease.
   *
   * @param grace how long after the daemon's last renewal the guard renews for a server that is not
   *     open
   * @param guardAfter the time from the sending of the daemon's round to its deadline
   * @param guardBudget the time from a deadline to the end of the lease
   */
  public record Timing(
      Duration interval, Duration grace, Duration guardAfter, Duration guardBudget) {}
}
