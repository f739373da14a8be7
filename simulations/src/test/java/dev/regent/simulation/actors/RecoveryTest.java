package dev.regent.simulation.actors;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A restarted voter has the state that its journal holds. {@link VoterActor} compares the two
 * whenever it reports a state.
 */
@Tag("actor-faults")
class RecoveryTest {
  private static final List<NodeId> ALL = List.of(Clusters.A, Clusters.B, Clusters.W);

  /** A failover writes a revocation, a grant and a promotion. */
  private static final int WRITES = 3;

  private static final int EVENTS = 450;

  @Test
  void aVoterWithManyEventsComesBackFromItsNewestSnapshot() {
    Cluster cluster = Clusters.usual(1);
    while (Clusters.journal(cluster, Clusters.W).highest() < EVENTS) {
      NodeId target = cluster.standby();
      cluster
          .ask(new Command.Switchover(Optional.of(target), false, "test"))
          .expectPrimary(target, Clusters.FAILOVER);
      cluster.settle();
    }
    assertThat(Clusters.journal(cluster, Clusters.W).snapshots()).isNotEmpty();

    ALL.forEach(cluster::killDaemon);
    cluster.runFor(Duration.ofMillis(500));
    ALL.forEach(cluster::startDaemon);

    cluster.settle();
    for (NodeId node : ALL) {
      assertThat(Clusters.journal(cluster, node).readBySnapshot()).isGreaterThan(200);
    }
  }

  /** The candidate or the leader dies, and its write may or may not have reached the disk. */
  @Test
  void aDaemonMayDieInTheMiddleOfAnyWriteOfAFailover() {
    int kept = 0;
    int runs = 0;
    for (NodeId victim : List.of(Clusters.B, Clusters.W)) {
      for (int write = 0; write < 2 * WRITES; write++) {
        Cluster cluster = Clusters.usual(20 + runs).powerOff(Clusters.A);
        awaitWrite(cluster, victim, 1 + write % WRITES);
        long before = Clusters.journal(cluster, victim).highest();

        cluster.killDaemon(victim);

        kept += Clusters.journal(cluster, victim).highest() > before ? 1 : 0;
        runs++;
        cluster.runFor(Duration.ofMillis(700)).startDaemon(victim);
        cluster.expectPrimary(Clusters.B, Duration.ofSeconds(15)).powerOn(Clusters.A).settle();
      }
    }
    assertThat(kept).isStrictlyBetween(0, runs);
  }

  /** Runs until the node's write number {@code count}, counted from now, is in progress. */
  private static void awaitWrite(Cluster cluster, NodeId node, int count) {
    StoredJournal journal = Clusters.journal(cluster, node);
    long end = cluster.world().now() + 60 * Nanos.SECOND;
    int seen = 0;
    boolean before = true;
    while (seen < count && cluster.world().step(end)) {
      boolean now = journal.isWriting();
      seen += now && !before ? 1 : 0;
      before = now;
    }
    assertThat(journal.isWriting()).isTrue();
  }

  @Test
  void aVoterWhoseWritesFailStartsOverFromItsJournalAndGoesOn() {
    Cluster cluster = Cluster.settled(Clusters.settings(3).at(new ActorFidelity(100)));
    NodeId old = cluster.primary();

    cluster.powerOff(old).expectPrimaryOtherThan(old, Duration.ofSeconds(30));
    cluster.powerOn(old).settle();

    assertThat(cluster.world().sim().trace().text(0)).contains("cannot write", "voter is down");
  }

  @Test
  void everyDaemonMayRestartAtOnce() {
    Cluster cluster = Clusters.usual(4);

    ALL.forEach(cluster::killDaemon);
    cluster.runFor(Duration.ofMillis(500));
    ALL.forEach(cluster::startDaemon);

    cluster.settle();
  }

  @Test
  void aDaemonThatRestartsQuicklyRenewsTheTokenThatItsGuardKept() {
    Cluster cluster = Clusters.usual(5);
    NodeId primary = cluster.primary();

    cluster.killDaemon(primary).runFor(Duration.ofMillis(1_500)).startDaemon(primary).settle();

    assertThat(cluster.primary()).isEqualTo(primary);
    assertThat(cluster.count(LedgerEvent.PrimaryRevoked.class)).isZero();
  }

  @Test
  void aVoterThatLostItsJournalIsAdmittedAgain() {
    Cluster cluster = Clusters.usual(6).loseJournal(Clusters.W);

    cluster.runFor(Duration.ofSeconds(1)).powerOn(Clusters.W).settle();

    assertThat(cluster.count(LedgerEvent.VoterReplaced.class)).isOne();
  }
}
