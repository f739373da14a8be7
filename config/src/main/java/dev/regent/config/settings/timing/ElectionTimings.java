package dev.regent.config.settings.timing;

import dev.regent.config.settings.check.InvalidSettings;
import java.time.Duration;

/**
 * The timings of the election of the ledger's leader (L8, R7).
 *
 * <p>The constructor enforces {@link ElectionRules}.
 *
 * @param beatInterval how often a leader sends a heartbeat, and how often an agent sends a report
 * @param electionTimeout how long the leader must be silent before a voter may stand for election.
 *     A leader also stops leading after this time without acknowledgments.
 * @param stagger how much longer each voter waits than the one before it in the election order
 *     (witnesses first), so that candidates rarely compete
 */
public record ElectionTimings(Duration beatInterval, Duration electionTimeout, Duration stagger) {
  public ElectionTimings {
    InvalidSettings.throwIfAny(ElectionRules.violations(beatInterval, electionTimeout, stagger));
  }

  /**
   * Returns the longest round trip between two voters that these timings suit. An election takes
   * two round trips, and should be over before the next voter stands.
   */
  public Duration longestRoundTrip() {
    return stagger.dividedBy(2);
  }
}
