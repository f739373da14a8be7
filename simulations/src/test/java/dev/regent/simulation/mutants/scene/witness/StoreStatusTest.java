package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.health.WitnessWalView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.script.Cluster;
import org.junit.jupiter.api.Test;

/** The status says whether a standby could take over from the witness's store. */
class StoreStatusTest {

  @Test
  void aStoreThatContinuesTheStandbyNeedsNoRemarkUntilItsPositionIsForgotten() {
    Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(2, ProtectionMode.PROTECTION));
    assertThat(text(cluster)).isEqualTo("new commits are on a and on w");

    cluster.killDaemon(W).runFor(seconds(1)).startDaemon(W).runFor(seconds(20));

    assertThat(text(cluster)).contains("it is not known whether a standby could take over");
  }

  @Test
  void aGapIsNamedUntilTheStandbyHasCaughtUp() {
    Cluster cluster = OvertakenStore.overtaken();
    assertThat(text(cluster)).contains("no standby could take over");

    cluster.powerOn(B).settle().runFor(seconds(20));

    assertThat(text(cluster)).isEqualTo("w is ready to stand in for a standby");
  }

  private static String text(Cluster cluster) {
    VoterState voter = cluster.node(W).voter().orElseThrow().state().orElseThrow();
    MonotonicTime now = voter.observations().report(cluster.primary()).orElseThrow().at();
    return WitnessWalView.of(voter, now).orElseThrow().text();
  }
}
