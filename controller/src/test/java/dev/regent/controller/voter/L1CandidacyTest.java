package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.Given;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L1, L3: how a candidacy begins, and what a new leader does first")
class L1CandidacyTest {

  @Test
  @DisplayName("L1: the term is persisted in the step that sends the first Prepare, and no earlier")
  void theTermIsDurableBeforeTheFirstPrepare() {
    VoterCluster cluster = VoterCluster.formed();
    long candidacies = 0;
    for (VoterStep step : cluster.steps) {
      boolean prepares =
          VoterCluster.sent(step).stream().anyMatch(Message.Prepare.class::isInstance);
      if (prepares) {
        candidacies++;
        assertThat(step.persist()).anyMatch(JournalEvent.PromiseMade.class::isInstance);
      }
      assertThat(step.early().stream().map(Object::toString))
          .noneMatch(early -> early.contains("Prepare"));
    }
    assertThat(candidacies).isPositive();
  }

  @Test
  @DisplayName("L1: a candidacy uses a term above every one seen")
  void theTermIsAboveEveryOneSeen() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.tell(
        Given.B,
        Given.A,
        new Message.PreVoteReply(new Term(2), false, Given.voter(Given.B), new Term(40)));
    cluster.isolate(Given.W);
    cluster.run(Duration.ofSeconds(5));
    assertThat(cluster.leaders()).isNotEmpty();
    assertThat(cluster.of(Given.A).replica().promised().number()).isGreaterThan(40);
  }

  @Test
  @DisplayName(
      "L1: a restarted voter follows, and uses a new term for its next candidacy (trace 8)")
  void aTermIsNeverResumed() {
    VoterCluster cluster = VoterCluster.formed();
    Term before = cluster.leading(Given.W).term();
    cluster.restart(Given.W);
    assertThat(cluster.of(Given.W).leadership()).isInstanceOf(Leadership.Following.class);
    cluster.run(Duration.ofSeconds(5));
    assertThat(cluster.leaders()).hasSize(1);
    assertThat(cluster.leading(cluster.leaders().getFirst()).term().isAbove(before)).isTrue();
  }

  @Test
  @DisplayName("L3: a new leader first proposes the adopted state again, under its own term")
  void aNewLeaderReproposesTheState() {
    VoterCluster cluster = VoterCluster.formed();
    var before = cluster.of(Given.A).replica().accepted().orElseThrow();
    cluster.isolate(Given.W);
    cluster.run(Duration.ofSeconds(5));
    var after = cluster.of(Given.A).replica().accepted().orElseThrow();
    assertThat(after.event()).isInstanceOf(LedgerEvent.LeaderElected.class);
    assertThat(after.state()).isEqualTo(before.state());
    assertThat(after.previous()).isEqualTo(before.revision());
  }

  @Test
  @DisplayName("L3: a single promise elects no leader")
  void withoutAMajorityNobodyLeads() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.leaders()).isEmpty();
  }
}
