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
 * @param voters the voters of which a majority must acknowledge a renewal (L7)
 * @param keepers the keepers to ask. The guard merges them into the keepers that it knows from
 *     earlier plans, and replaces a known keeper of the same node. It keeps asking the other known
 *     keepers, because this list can be incomplete: a restarted daemon gets no permit from a voter
 *     whose daemon is down, although that voter's keeper may still answer.
 * @param open whether the daemon has seen the server admit clients as the primary
 */
public record RenewalPlan(
    Token token, VoterSet voters, List<Keeper> keepers, Timing timing, boolean open) {
  /**
   * A keeper that the guard asks for renewals, with its voter's permit.
   *
   * @param validFor how long after sending a renewal request the guard may let the server run, as
   *     far as this keeper is concerned, once the keeper has acknowledged that request
   */
  public record Keeper(Voter voter, Permit permit, Duration validFor) {}

  /**
   * The timings of the lease.
   *
   * @param grace how long after the daemon's last renewal the guard keeps renewing for a server
   *     that does not admit clients
   * @param guardAfter the time from when the daemon sends the requests of a successful renewal
   *     until the guard's deadline. The guard subtracts it from a deadline to learn when those
   *     requests were sent.
   * @param guardBudget the time from a deadline to the end of the lease
   */
  public record Timing(
      Duration interval, Duration grace, Duration guardAfter, Duration guardBudget) {}
}
