package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.scene.ledger.LostNodesReturn;
import dev.regent.simulation.script.Cluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The losses that no mutant's scene covers, while the witness keeps WAL. */
class LossesTest {
  private final Cluster cluster = WitnessKit.keeping(2, ProtectionMode.PROTECTION);

  @Test
  void losingTheWitnessChangesNothing() {
    long changes = cluster.count(LedgerEvent.SyncSetChanged.class);

    cluster.powerOff(W);

    for (int second = 0; second < 20; second++) {
      assertThat(cluster.runFor(seconds(1)).expectService(seconds(1))).isEqualTo(A);
    }
    assertThat(cluster.count(LedgerEvent.SyncSetChanged.class)).isEqualTo(changes);
  }

  @Test
  void aRecoveryOnTheSynchronousStandbyLosesNothing() {
    cluster.powerOff(A).powerOff(W).runFor(seconds(10)).powerOff(B);

    LostNodesReturn.recover(cluster, B);
    cluster.powerOn(B).expectPrimary(B, seconds(30)).requireNothingLost();

    assertThat(cluster.lost()).isZero();
  }

  @Test
  void noEmptyDatabaseIsServedAfterBothDataDisksAreLost() {
    WitnessKit.standingIn(cluster).powerOff(A);
    var stored = cluster.node(W).store().extent().orElseThrow();

    for (NodeId node : List.of(A, B)) {
      cluster.world().server(node).loseDisk();
      cluster.powerOn(node);
    }

    WitnessKit.requireNoGrant(cluster);
    assertThat(cluster.node(W).store().extent().orElseThrow().id()).isEqualTo(stored.id());
  }
}
