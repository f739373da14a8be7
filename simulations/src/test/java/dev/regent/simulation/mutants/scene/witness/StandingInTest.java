package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.script.Cluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** In protection mode, an operator can work on the only standby while the witness stands in. */
class StandingInTest {
  private static final Command REINIT =
      new Command.RunTask(Optional.of(B), NodeTask.Kind.COPY, Optional.empty(), "ann");
  private final Cluster cluster = WitnessKit.keeping(2, ProtectionMode.PROTECTION);

  @Test
  void commitsContinueDuringMaintenance() {
    cluster.ask(tags(false, true));
    expectCommits();
    assertThat(cluster.state().sync().members()).isEqualTo(List.of(W));

    cluster.ask(tags(false, false)).runFor(seconds(20)).settle().requireNothingLost();
    assertThat(cluster.state().sync().members()).isEqualTo(List.of(B));
  }

  @Test
  void commitsContinueDuringAReinitialization() {
    cluster.ask(REINIT);
    expectCommits();
    assertThat(cluster.count(LedgerEvent.TaskOrdered.class)).isOne();

    cluster.settle().powerOff(A).expectPrimary(B, seconds(30)).requireNothingLost();
  }

  @Test
  void bothAreRefusedWhileTheWitnessIsAway() {
    cluster.powerOff(W).runFor(seconds(15));

    cluster.ask(REINIT).runFor(seconds(2)).ask(tags(false, true)).runFor(seconds(2));

    assertThat(cluster.count(LedgerEvent.TaskOrdered.class)).isZero();
    assertThat(cluster.count(LedgerEvent.NodeTagged.class)).isZero();
  }

  @Test
  void theWitnessDoesNotReplaceTheLastStandbyForGood() {
    cluster.ask(tags(true, false)).runFor(seconds(2));

    assertThat(cluster.count(LedgerEvent.NodeTagged.class)).isZero();
  }

  private void expectCommits() {
    for (int second = 0; second < 10; second++) {
      assertThat(cluster.runFor(seconds(1)).expectService(seconds(1))).isEqualTo(A);
    }
  }

  private static Command tags(boolean neverPrimary, boolean maintenance) {
    return new Command.SetNode(
        B,
        Optional.empty(),
        Optional.of(neverPrimary),
        Optional.empty(),
        Optional.empty(),
        Optional.of(maintenance),
        Optional.empty(),
        Optional.empty(),
        "ann");
  }
}
