package dev.regent.protocol.report;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How often, in the last {@link #DAYS} days, a node was unresponsive while it was the primary. This
 * helps operators to choose a timing profile, which sets how soon such a silence causes a failover.
 * No decision depends on it.
 *
 * @param observedMillis how long the node was the primary in that period
 * @param failovers how many of its silences would have caused a failover under each profile
 * @param longest its longest silences, the longest first
 * @param farthest the voter with the longest round trip; empty unless the node is the primary, and
 *     from an older release
 */
public record SilenceSummary(
    long observedMillis,
    @Limit(items = 8) List<Failovers> failovers,
    @Limit(items = SilenceSummary.LONGEST) List<Silence> longest,
    Optional<RoundTrip> farthest) {

  /** How many silences a report lists. */
  public static final int LONGEST = 3;

  /** How many days the summary covers. */
  public static final int DAYS = 7;

  /**
   * The number of failovers that a profile would have caused. The profile is a string, so that an
   * older release can read a profile that it does not know.
   */
  public record Failovers(@Limit(bytes = Limit.CODE_BYTES) String profile, int count) {}

  /**
   * A time in which the primary did not renew its lease, or PostgreSQL hung.
   *
   * @param postgres whether PostgreSQL did not answer or could not write its WAL
   * @param cutShort whether a failover ended the hang, so that its real length is unknown
   */
  public record Silence(Instant endedAt, long millis, boolean postgres, boolean cutShort) {}

  /** How long a voter takes to answer a renewal of the lease. */
  public record RoundTrip(NodeId voter, long millis) {}

  /** Creates a summary without a round trip. */
  public SilenceSummary(long observedMillis, List<Failovers> failovers, List<Silence> longest) {
    this(observedMillis, failovers, longest, Optional.empty());
  }

  public int failovers(ProfileName profile) {
    return failovers.stream()
        .filter(one -> one.profile().equals(profile.name()))
        .mapToInt(Failovers::count)
        .sum();
  }
}
