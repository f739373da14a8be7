package dev.regent.agent.service.silence;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.SilenceSummary.RoundTrip;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The network round-trip time from the primary to each voter. It is the shortest of the latest
 * samples, since a busy machine can only make them longer.
 */
final class RoundTrips {
  private static final int SAMPLES = 8;

  private final Map<NodeId, Deque<Duration>> latest = new TreeMap<>();

  void add(NodeId voter, Duration roundTrip) {
    Deque<Duration> samples = latest.computeIfAbsent(voter, _ -> new ArrayDeque<>());
    if (samples.size() == SAMPLES) {
      samples.removeFirst();
    }
    samples.addLast(roundTrip);
  }

  void keepOnly(Predicate<NodeId> voters) {
    latest.keySet().removeIf(voters.negate());
  }

  /**
   * Returns the voter with the longest round trip, among those that have answered {@link #SAMPLES}
   * times.
   */
  Optional<RoundTrip> farthest() {
    return latest.entrySet().stream()
        .filter(voter -> voter.getValue().size() == SAMPLES)
        .map(voter -> new RoundTrip(voter.getKey(), Collections.min(voter.getValue()).toMillis()))
        .max(Comparator.comparingLong(RoundTrip::millis));
  }
}
