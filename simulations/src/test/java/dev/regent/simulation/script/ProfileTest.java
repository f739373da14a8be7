package dev.regent.simulation.script;

import static dev.regent.protocol.ProfileName.DEFAULT;
import static dev.regent.protocol.ProfileName.FAST;
import static dev.regent.protocol.ProfileName.RELAXED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** V8: the profile of a running cluster changes without an outage, and then decides. */
class ProfileTest {

  private final Cluster cluster = Nodes.usual(31);

  @Test
  void noChangeOfTheProfileDisturbsThePrimary() {
    for (ProfileName name : List.of(RELAXED, FAST, RELAXED, DEFAULT, FAST, DEFAULT)) {
      set(name).runFor(seconds(3)).expectService(Duration.ofMillis(500));
    }

    assertThat(cluster.count(LedgerEvent.ProfileChanged.class)).isEqualTo(6);
    assertThat(cluster.count(LedgerEvent.PrimaryRevoked.class)).isZero();
  }

  @Test
  void relaxedToleratesAPauseOfSevenSecondsEvenAfterRestarts() {
    set(RELAXED);
    for (NodeId node : List.of(Nodes.W, Nodes.B, Nodes.A)) {
      cluster.killDaemon(node).startDaemon(node).runFor(seconds(11));
    }

    cluster.freeze(Nodes.A).runFor(seconds(7)).wake(Nodes.A).settle();

    assertThat(cluster.count(LedgerEvent.PrimaryRevoked.class)).isZero();
  }

  @Test
  void fastFailsOverSoonerOnceTheLongerGrantsHaveExpired() {
    set(FAST).runFor(seconds(4));

    cluster.powerOff(Nodes.A).expectPrimary(Nodes.B, Duration.ofMillis(2900));
  }

  @Test
  void onlyAPauseThatOutlastsTheMaximumTtlLowersIt() {
    set(RELAXED);
    set(DEFAULT);
    assertThat(maximumAfterAPauseOf(seconds(1))).isEqualTo(seconds(10));
    assertThat(maximumAfterAPauseOf(seconds(11))).isEqualTo(seconds(4));
  }

  private Duration maximumAfterAPauseOf(Duration time) {
    cluster.ask(new Command.Pause("ann")).runFor(time).ask(new Command.Resume("ann")).settle();
    return cluster.state().ttl().orElseThrow();
  }

  private Cluster set(ProfileName name) {
    return cluster.ask(new Command.SetProfile(name, "ann")).runFor(seconds(1));
  }

  private static Duration seconds(int count) {
    return Duration.ofSeconds(count);
  }
}
