package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** M12: the mode changes under load, and failovers meet every stage of it. */
class ModeTest {
  private static final Duration SOON = Duration.ofSeconds(3);

  @Test
  void fromAvailabilityToPerformanceToProtectionWithoutAnOutage() {
    Cluster cluster = Nodes.usual(11);

    expect(cluster, ProtectionMode.PERFORMANCE);
    cluster.expectService(Duration.ofMillis(500));
    expect(cluster, ProtectionMode.PROTECTION);
    cluster.expectService(Duration.ofMillis(500));

    assertThat(cluster.count(LedgerEvent.PrimaryGranted.class)).isOne();
    cluster.settle().requireNothingLost();
  }

  @Test
  void theOrderOutlivesTheLeaderAndThePrimary() {
    Cluster cluster = Nodes.usual(12);
    cluster.ask(order(ProtectionMode.PROTECTION)).runFor(Duration.ofMillis(200));

    cluster.powerOff(cluster.leader()).runFor(Nodes.FAILOVER).heal();
    cluster.world().nodes().forEach(node -> cluster.powerOn(node.id()));
    cluster.settle();
    cluster.powerOff(cluster.primary()).runFor(Nodes.FAILOVER);

    assertThat(cluster.state().mode()).isEqualTo(ProtectionMode.PROTECTION);
  }

  /** A failover right after the command loses no commit that was acknowledged before it. */
  @Test
  void aFailoverRightAfterTheOrderLosesNothingOfBefore() {
    for (int millis = 0; millis <= 60; millis += 4) {
      Cluster cluster = Nodes.usual(13);
      cluster.ask(order(ProtectionMode.PERFORMANCE)).runFor(Duration.ofMillis(millis));

      cluster.powerOff(Nodes.A).expectPrimary(Nodes.B, Nodes.FAILOVER);

      cluster.powerOn(Nodes.A).settle();
    }
  }

  private static void expect(Cluster cluster, ProtectionMode mode) {
    cluster.ask(order(mode)).until(mode + "", SOON, () -> cluster.state().mode() == mode);
  }

  private static Command order(ProtectionMode mode) {
    return new Command.SetMode(Optional.of(mode), Optional.empty(), "test");
  }
}
