package dev.regent.simulation.harness.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import dev.regent.config.settings.timing.Profile;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.script.ZoneLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The delays and cuts of a lab with zones, as ping sees them. */
@Tag("process")
class RouterTest {
  private static final Topology TOPOLOGY =
      ClusterShape.routed(ZoneLayout.TWO_PAIRS_AND_WITNESS, Profile.DEFAULT).topology("router");
  private static final Network NETWORK = new Network(TOPOLOGY);
  private static final Duration NEAR = Duration.ofMillis(1);
  private static final Duration FAR = Duration.ofMillis(38);

  @BeforeAll
  static void build() {
    assumeThatCode(Network::check).doesNotThrowAnyException();
    Network.remove(TOPOLOGY.id());
    NETWORK.build();
  }

  @AfterAll
  static void remove() {
    Network.remove(TOPOLOGY.id());
  }

  @Test
  void onlyPacketsBetweenZonesAreDelayed() {
    assertThat(roundTrip("a", "b")).isLessThan(NEAR);
    assertThat(roundTrip("c1", "w")).isLessThan(NEAR);
    assertThat(roundTrip("a", "c")).isBetween(NEAR, FAR);
    assertThat(roundTrip("d", "w")).isGreaterThan(FAR);

    new Router(TOPOLOGY).moveWitness(Router.Distance.NEAR);

    assertThat(roundTrip("d", "w")).isBetween(NEAR, FAR);
  }

  @Test
  void aCutBetweenTwoZonesDropsOnlyThePacketsOfItsHosts() {
    NETWORK.apply(Cuts.NONE.cut(List.of(new Direction("b", "d")), Traffic.ALL));

    assertThat(ping("b", "d")).isEmpty();
    assertThat(ping("a", "d")).isPresent();
  }

  private static Duration roundTrip(String from, String to) {
    return Stream.generate(() -> ping(from, to).orElseThrow())
        .limit(10)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static Optional<Duration> ping(String from, String to) {
    return NetworkNamespaces.call(
        NetworkNamespaces.threads(TOPOLOGY.namespace(from)),
        () -> {
          try {
            InetAddress address = InetAddress.ofLiteral(TOPOLOGY.host(to).address());
            long start = System.nanoTime();
            return address.isReachable(2000)
                ? Optional.of(Duration.ofNanos(System.nanoTime() - start))
                : Optional.empty();
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
  }
}
