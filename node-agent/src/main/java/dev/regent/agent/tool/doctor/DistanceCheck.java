package dev.regent.agent.tool.doctor;

import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Checks that the network round trip to the farthest running node is short enough for the
 * configured timings of coordinator elections.
 */
final class DistanceCheck {
  private static final String ABOUT = "round trip";
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final int TRIES = 3;

  private DistanceCheck() {}

  /**
   * Measures the round trips, and judges the longest. Returns nothing if no other node answers,
   * which {@link PortChecks} reports.
   */
  static Optional<Diagnosis> of(LoadResult.Loaded settings) {
    return settings.cluster().nodes().stream()
        .filter(node -> !node.id().equals(settings.local().self()))
        .gather(Gatherers.mapConcurrent(PortChecks.AT_ONCE, DistanceCheck::measure))
        .flatMap(Optional::stream)
        .max(Map.Entry.comparingByValue())
        .map(far ->
            judge(far.getKey(), far.getValue(), settings.cluster().election().longestRoundTrip()));
  }

  static Diagnosis judge(NodeId node, Duration roundTrip, Duration allowed) {
    String found =
        "%d ms to %s, the farthest node that answers; the timings in cluster.conf suit up to %d ms"
            .formatted(roundTrip.toMillis(), node, allowed.toMillis());
    if (roundTrip.compareTo(allowed) <= 0) {
      return Diagnosis.ok(ABOUT, found);
    }
    String advice =
        Stream.of(ProfileName.values())
            .map(Profile::of)
            .filter(profile -> roundTrip.compareTo(profile.election().longestRoundTrip()) <= 0)
            .findFirst()
            .map(profile -> "Set regent.profile = %s on every node".formatted(profile.word()))
            .orElse("No profile suits that distance, so use a nearer machine");
    return Diagnosis.look(ABOUT, found + ", so an election can take longer. " + advice);
  }

  /**
   * Measures the round trip to a node by opening TCP connections. That takes one round trip,
   * however busy the other daemon is.
   */
  private static Optional<Map.Entry<NodeId, Duration>> measure(NodeSettings node) {
    Endpoint at = node.httpEndpoint();
    InetSocketAddress address = new InetSocketAddress(at.host(), at.port());
    Duration shortest = PATIENCE;
    for (int tried = 0; tried < TRIES; tried++) {
      try (Socket socket = new Socket()) {
        long start = System.nanoTime();
        socket.connect(address, (int) PATIENCE.toMillis());
        shortest = Collections.min(List.of(shortest, Duration.ofNanos(System.nanoTime() - start)));
      } catch (IOException away) {
        return Optional.empty();
      }
    }
    return Optional.of(Map.entry(node.id(), shortest));
  }
}
