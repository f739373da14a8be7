package dev.regent.simulation.actors;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.script.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults of the scenarios D000 to D004, with every invariant, on the shipped actors. */
@Tag("actor-faults")
class ScenariosTest {
  private static final Duration LONG = Duration.ofSeconds(15);

  @Test
  void threeEmptyNodesBecomeAPrimaryWithARedundantStandby() {
    Cluster cluster = Clusters.usual(1);

    assertThat(cluster.primary()).isEqualTo(Clusters.A);
    assertThat(cluster.state().sync().members()).isEqualTo(List.of(Clusters.B));
    assertThat(cluster.count(LedgerEvent.PrimaryGranted.class)).isOne();
  }

  /** I12, with timers that come up to a tick late. */
  @Test
  void withoutFaultsNothingChanges() {
    Cluster cluster = Clusters.usual(2);
    int before = cluster.events().size();

    cluster.runFor(Duration.ofMinutes(3));

    assertThat(cluster.events()).hasSize(before);
  }

  /** D002-power-off, D002-second-failure. */
  @Test
  void thePrimarysMachineLosesPowerAndLaterTheOtherDoesToo() {
    Cluster cluster = Clusters.usual(3);
    NodeId first = cluster.primary();
    NodeId second = cluster.standby();

    cluster.powerOff(first).expectPrimary(second, Clusters.FAILOVER);
    cluster.powerOn(first).settle();
    cluster.powerOff(second).expectPrimary(first, Clusters.FAILOVER);

    cluster.powerOn(second).settle();
  }

  /** D000-nic-down, D000-nopreempt-return. */
  @Test
  void aPrimaryThatIsCutOffFencesItselfAndComesBackAsAStandby() {
    Cluster cluster = Clusters.usual(4);
    NodeId old = cluster.primary();

    cluster.isolate(old).forLonger(cluster.thanLease());

    assertThat(cluster.world().server(old).isWritable()).isFalse();
    NodeId now = cluster.expectPrimaryOtherThan(old, Clusters.FAILOVER);
    cluster.heal().settle();
    assertThat(cluster.primary()).isEqualTo(now);
  }

  /** D001-firewall-drops-vrrp. */
  @Test
  void onlyWhatThePrimarySaysIsLost() {
    Cluster cluster = Clusters.usual(5);
    NodeId old = cluster.primary();

    cluster.cut(old, cluster.standby()).cut(old, Clusters.W);

    cluster.expectPrimaryOtherThan(old, Clusters.FAILOVER);
    cluster.runFor(LONG).heal().settle();
  }

  /** D001-arbiter-fails. */
  @Test
  void theWitnessFailsFirstAndThenThePrimary() {
    Cluster cluster = Clusters.usual(6);
    NodeId primary = cluster.primary();

    cluster.powerOff(Clusters.W).runFor(LONG).expectPrimary(primary, Duration.ZERO);
    cluster.powerOff(primary).runFor(LONG).powerOn(Clusters.W);

    cluster.expectPrimaryOtherThan(primary, LONG);
    cluster.powerOn(primary).settle();
  }

  /** D001-keepalived-dies-alone. */
  @Test
  void thePrimarysDaemonDiesAlone() {
    Cluster cluster = Clusters.usual(7);
    NodeId old = cluster.primary();

    cluster.killDaemon(old);

    cluster.expectPrimaryOtherThan(old, Clusters.FAILOVER);
    cluster.startDaemon(old).settle();
  }

  /** D004-leader-daemon-frozen: the daemon wakes up with a full mailbox and overdue timers. */
  @Test
  void thePrimarysDaemonIsFrozen() {
    Cluster cluster = Clusters.usual(8);
    NodeId old = cluster.primary();

    cluster.node(old).freezeDaemon(true);

    cluster.expectPrimaryOtherThan(old, Clusters.FAILOVER);
    cluster.runFor(LONG).node(old).freezeDaemon(false);
    cluster.settle();
  }

  /** D002-process-killed, D003-any-postgres-process. */
  @Test
  void thePostmasterIsKilledAndABackendOutlivesIt() {
    Cluster cluster = Clusters.usual(9);
    NodeId old = cluster.primary();

    cluster.killPostmaster(old, true);

    cluster.expectPrimaryOtherThan(old, Duration.ofSeconds(2));
    cluster.settle();
  }

  /** The daemon ends with its guard, and the next daemon begins a new session. */
  @Test
  void daemonAndGuardDieTogether() {
    Cluster cluster = Clusters.usual(10);
    NodeId old = cluster.primary();

    cluster.killGuard(old).runFor(Duration.ofSeconds(2)).startDaemon(old);

    cluster.expectService(Clusters.FAILOVER);
    cluster.settle();
  }

  /** D001-both-restart. */
  @Test
  void powerReturnsToAllAtOnce() {
    Cluster cluster = Clusters.usual(11);
    List<NodeId> all = List.of(Clusters.A, Clusters.B, Clusters.W);

    all.forEach(cluster::powerOff);
    cluster.runFor(LONG);
    all.forEach(cluster::powerOn);

    cluster.settle();
  }

  /** D003-standby-lost. */
  @Test
  void theOnlyStandbyIsLostAndThePrimaryGoesOnAlone() {
    Cluster cluster = Clusters.usual(12);
    NodeId primary = cluster.primary();

    cluster.powerOff(cluster.standby()).runFor(LONG).expectService(Duration.ofSeconds(1));

    assertThat(cluster.primary()).isEqualTo(primary);
    cluster.powerOn(Clusters.B).settle();
  }

  /** D004-switchover. */
  @Test
  void aSwitchoverThereAndBack() {
    Cluster cluster = Clusters.usual(13);
    for (int i = 0; i < 2; i++) {
      NodeId target = cluster.standby();
      cluster
          .ask(new Command.Switchover(Optional.of(target), false, "test"))
          .expectPrimary(target, Duration.ofSeconds(3))
          .settle();
    }
  }

  /** H6: the guard answers a pause only when its flag is on disk, and the actor waits for it. */
  @Test
  void everyDaemonRestartsInAPause() {
    Cluster cluster = Clusters.usual(14).ask(new Command.Pause("test"));
    cluster.until(
        "paused", Duration.ofSeconds(2), () -> cluster.state().phase() instanceof Phase.Paused);
    List<NodeId> all = List.of(Clusters.A, Clusters.B, Clusters.W);

    all.forEach(cluster::killDaemon);
    cluster.runFor(Duration.ofSeconds(3));
    all.forEach(cluster::startDaemon);
    cluster.runFor(LONG).expectService(Duration.ofSeconds(1));

    cluster.ask(new Command.Resume("test")).settle();
  }
}
