package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.controller.role.Given;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L4: a leader that meets a higher term stops at once and drops its unsent messages")
class L4HigherTermTest {
  private static final Term HIGHER = new Term(40);
  private static final Command PAUSE = new Command.Pause("ann");

  @Test
  @DisplayName("L4: an Accept that is refused for a higher term ends the leadership")
  void aRefusedAcceptEndsTheLead() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.tell(Given.A, Given.W, new Message.AcceptRefused(Revision.NONE, HIGHER));
    assertThat(cluster.leaders()).isEmpty();
    assertThat(cluster.of(Given.W).highestTerm())
        .as("its next candidacy is above")
        .isEqualTo(HIGHER);
  }

  @Test
  @DisplayName("L4, L8: a Prepare that is refused under L8 does not end the leadership (trace 16)")
  void aShieldedPrepareEndsNothing() {
    VoterCluster cluster = VoterCluster.formed();
    VoterStep step = cluster.tell(Given.B, Given.W, new Message.Prepare(HIGHER, false));
    assertThat(cluster.leaders()).containsExactly(Given.W);
    assertThat(step.persist()).isEmpty();
    assertThat(VoterCluster.sent(step))
        .contains(
            new Message.PrepareRefused(HIGHER, cluster.of(Given.W).replica().promised(), true));
  }

  @Test
  @DisplayName("L4: a leader proposes nothing in its old term after it has promised its successor")
  void aPromisedPrepareEndsTheLead() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.tell(Given.B, Given.W, new Message.Prepare(HIGHER, true));
    assertThat(cluster.leaders()).isEmpty();
    assertThat(cluster.of(Given.W).replica().promised()).isEqualTo(HIGHER);
    assertThat(cluster.of(Given.W).highestTerm()).isEqualTo(HIGHER);
  }

  @Test
  @DisplayName("L4: the first commit of the next term does not confirm a dropped command")
  void aDroppedCommandIsNotConfirmedLater() {
    VoterCluster cluster = commanded();
    VoterStep step = cluster.tell(Given.B, Given.W, new Message.Prepare(HIGHER, true));
    assertThat(answers(step)).singleElement().isInstanceOf(CommandResult.Refused.class);
    assertThat(cluster.of(Given.W).proposer()).isEmpty();
    assertThat(cluster.of(Given.W).asks()).isEmpty();
  }

  @Test
  @DisplayName("L4: a heartbeat of a higher term ends the leadership")
  void aHigherLeadersBeatEndsTheLead() {
    VoterCluster cluster = commanded();
    VoterStep step =
        cluster.tell(
            Given.B, Given.W, new Message.Beat(HIGHER, Revision.NONE, 1, Optional.empty()));
    assertThat(cluster.leaders()).isEmpty();
    assertThat(cluster.of(Given.W).leader()).contains(Given.B);
    assertThat(cluster.of(Given.W).highestTerm()).isEqualTo(HIGHER);
    assertThat(answers(step)).singleElement().isInstanceOf(CommandResult.Refused.class);
  }

  @Test
  @DisplayName("L3: two leaders in one term are reported as a bug")
  void twoLeadersOfOneTermAreABug() {
    VoterCluster cluster = VoterCluster.formed();
    Message beat =
        new Message.Beat(cluster.leading(Given.W).term(), Revision.NONE, 1, Optional.empty());
    assertThatThrownBy(() -> cluster.tell(Given.B, Given.W, beat))
        .isInstanceOf(Invariants.InvariantViolation.class)
        .hasMessageContaining("one leader a term: b");
  }

  @Test
  @DisplayName("L4: an old leader's repeated Accept is acknowledged, but its term is not followed")
  void anOldLeadersAcceptIsNoSignOfLife() {
    VoterCluster cluster = VoterCluster.formed();
    var entry = cluster.of(Given.A).replica().accepted().orElseThrow();
    cluster.run(Duration.ofSeconds(2));
    cluster.tell(Given.B, Given.A, new Message.Prepare(HIGHER, true));
    cluster.tell(Given.W, Given.A, new Message.Accept(entry));
    assertThat(cluster.of(Given.A).leader()).isEmpty();
  }

  /** Node w leads. One command is queued, and another command's event is being committed. */
  private static VoterCluster commanded() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    cluster.change(
        Given.W,
        turn -> {
          turn.waiting(List.of(VoterState.Ask.of(Given.W, 8, PAUSE)));
          turn.proposingFor(VoterState.Ask.of(Given.W, 7, PAUSE));
        });
    return cluster;
  }

  private static List<CommandResult> answers(VoterStep step) {
    return step.effects().stream()
        .filter(Effect.Answer.class::isInstance)
        .map(answer -> ((Effect.Answer) answer).result())
        .toList();
  }
}
