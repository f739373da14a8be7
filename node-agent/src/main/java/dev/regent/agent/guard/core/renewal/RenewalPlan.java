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
 * @param keepers the keepers to ask. Each replaces the guard's entry for the same node. The guard
 *     retains its other entries, because a new daemon gets no permit from a voter whose daemon is
 *     down.
 * @param open whether the daemon has seen the server admit clients as the primary
 */
public record RenewalPlan(
    Token token, VoterSet voters, List<Keeper> keepers, Timing timing, boolean open) {
  /**
   * A keeper that the guard asks for renewals, with its voter's permit.
   *
   * @param validFor the time from the sending of an acknowledged round to the deadline that it
   *     allows
   */
  public record Keeper(Voter voter, Permit permit, Duration validFor) {}

  /**
   * The timings of the lease.
   *
   * @param grace how long after the daemon's last renewal the guard keeps renewing for a server
   *     that does not admit clients
   * @param guardAfter the time from the sending of the daemon's renewal requests to the deadline
   *     that they allow
   * @param guardBudget the time from a deadline to the end of the lease
   */
  public record Timing(
      Duration interval, Duration grace, Duration guardAfter, Duration guardBudget) {}
}
