package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Genesis;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: the formation, and how a voter that has lost its journal votes again")
class L6FormationTest {
  private static final List<Voter> VECTOR =
      List.of(Given.voter(Given.W), Given.voter(Given.A), Given.voter(Given.B));
  private static final List<Voter> OTHER =
      List.of(Given.voter(Given.W), Given.voter(Given.A), Given.successor(Given.B));

  @Test
  @DisplayName("L6: all three voters agree on one formation")
  void allVotersAgreeOnOneFormation() {
    VoterCluster cluster = VoterCluster.formed();
    assertThat(
            cluster.voters.values().stream()
                .map(voter -> voter.replica().state().map(DatabaseState::formation))
                .distinct())
        .hasSize(1);
  }

  @Test
  @DisplayName("L6: without a durable confirmation of every voter nothing forms")
  void everyVoterMustConfirm() {
    VoterCluster cluster = VoterCluster.blank();
    cluster.cut(envelope ->
        envelope.from().equals(Given.B) && envelope.message() instanceof Message.VectorConfirmed);
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.voters.values()).noneMatch(voter -> voter.replica().isFormed());
  }

  @Test
  @DisplayName(
      "L6: a confirmation of another vector does not count, whatever its exchange (trace 23)")
  void aConfirmationOfAnotherVectorIsIgnored() {
    VoterCluster cluster = VoterCluster.blank();
    cluster.cut(envelope ->
        !(envelope.message() instanceof Message.Hello) && !envelope.from().equals(envelope.to()));
    cluster.run(Duration.ofSeconds(1));
    long exchange = cluster.of(Given.W).formation().orElseThrow().number();
    for (NodeId node : VoterCluster.ORDER) {
      cluster.tell(node, Given.W, new Message.VectorConfirmed(exchange, OTHER, Given.voter(node)));
    }
    assertThat(cluster.of(Given.W).replica().isFormed()).isFalse();
  }

  @Test
  @DisplayName("L6: after confirming a vector a voter refuses every older exchange")
  void anOlderExchangeIsRefused() {
    VoterCluster cluster = VoterCluster.blank();
    assertThat(confirmed(cluster, 5, VECTOR)).hasSize(1);
    assertThat(confirmed(cluster, 4, VECTOR)).isEmpty();
    assertThat(confirmed(cluster, 5, List.of(Given.voter(Given.A)))).isEmpty();
    assertThat(confirmed(cluster, 5, VECTOR)).hasSize(1);
    assertThat(confirmed(cluster, 6, OTHER)).hasSize(1);
  }

  @Test
  @DisplayName("L6: a vector that does not name this journal is not confirmed")
  void aVectorWithoutThisJournalIsRefused() {
    VoterCluster cluster = VoterCluster.blank();
    cluster.cut(envelope -> true);
    var step = cluster.tell(Given.W, Given.B, new Message.ConfirmVector(5, OTHER));
    assertThat(step.persist()).isEmpty();
    assertThat(VoterCluster.sent(step)).isEmpty();
  }

  @Test
  @DisplayName("L6: a genesis that differs from the confirmed vector is refused")
  void anotherGenesisIsRefused() {
    VoterCluster cluster = VoterCluster.blank();
    confirmed(cluster, 5, VECTOR);
    Entry other = Genesis.of(OTHER, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    cluster.tell(Given.W, Given.A, new Message.Form(5, other));
    assertThat(cluster.of(Given.A).replica().isFormed()).isFalse();
    Entry genesis = Genesis.of(VECTOR, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    cluster.tell(Given.W, Given.A, new Message.Form(5, genesis));
    assertThat(cluster.of(Given.A).replica().isFormed()).isTrue();
    VoterStep again = cluster.tell(Given.W, Given.A, new Message.ConfirmVector(9, OTHER));
    assertThat(VoterCluster.sent(again)).containsExactly(new Message.Form(0, genesis));
    cluster.tell(Given.W, Given.A, new Message.Form(9, other));
    assertThat(cluster.of(Given.A).replica().accepted()).contains(genesis);
  }

  @Test
  @DisplayName(
      "L6, V3: a voter without its journal learns, is replaced, and votes with its grant taken")
  void aLostJournalLearnsAndIsReplaced() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.start(Given.B, Replica.blank(Given.B), Given.successor(Given.B).incarnation());
    assertThat(cluster.of(Given.B).replica().isVoter()).isFalse();
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.of(Given.B).replica().isVoter()).isTrue();
    assertThat(
            cluster
                .of(Given.W)
                .replica()
                .state()
                .orElseThrow()
                .voters()
                .names(Given.successor(Given.B)))
        .isTrue();
    VoterStep admission =
        cluster.steps.stream()
            .filter(step -> step.persist().contains(new JournalEvent.Admitted()))
            .filter(step -> step.next().setup().self().equals(Given.B))
            .reduce((first, second) -> second)
            .orElseThrow();
    assertThat(admission.next().slot()).isInstanceOf(LeaseSlot.Unknown.class);
    assertThat(admission.next().watch().opinionFrom())
        .isEqualTo(
            ((LeaseSlot.Unknown) admission.next().slot()).until().plus(Given.LEASE.suspectTime()));
  }

  @Test
  @DisplayName("L6: a learner acknowledges nothing, promises nothing and grants no lease")
  void aLearnerOnlyStores() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.start(Given.B, Replica.blank(Given.B), Given.successor(Given.B).incarnation());
    Entry entry = cluster.of(Given.W).replica().accepted().orElseThrow();
    VoterStep stored = cluster.tell(Given.W, Given.B, new Message.Accept(entry));
    assertThat(stored.persist()).containsExactly(new JournalEvent.EntryAccepted(entry));
    assertThat(VoterCluster.sent(stored)).noneMatch(Message.Accepted.class::isInstance);
    assertThat(
            VoterCluster.sent(
                cluster.tell(Given.A, Given.B, new Message.PreVote(new Term(9), entry.revision()))))
        .isEmpty();
    assertThat(
            VoterCluster.sent(
                cluster.tell(Given.A, Given.B, new Message.Prepare(new Term(9), true))))
        .isEmpty();
  }

  @Test
  @DisplayName(
      "L6: replacing a voter requires both other voters, and the new one is not counted (trace 9)")
  void theOldVoterSetDecidesAReplacement() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.start(Given.B, Replica.blank(Given.B), Given.successor(Given.B).incarnation());
    cluster.cut(envelope ->
        envelope.from().equals(Given.A) && envelope.message() instanceof Message.Accepted);
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.steps)
        .anyMatch(step ->
            step.persist().stream()
                .anyMatch(event ->
                    event instanceof JournalEvent.EntryAccepted stored
                        && stored.entry().event() instanceof LedgerEvent.VoterReplaced));
    assertThat(cluster.of(Given.B).replica().isVoter()).isFalse();
  }

  private static List<Message> confirmed(VoterCluster cluster, long exchange, List<Voter> vector) {
    cluster.cut(envelope -> true);
    VoterStep step = cluster.tell(Given.W, Given.A, new Message.ConfirmVector(exchange, vector));
    return VoterCluster.sent(step);
  }

  @Test
  @DisplayName("L6: a leader reports nothing as committed before its own first commit (trace 9)")
  void anAdoptedEntryIsNotCalledCommitted() {
    VoterCluster cluster = VoterCluster.formed();
    List<Revision> said = new ArrayList<>();
    cluster.cut(envelope -> {
      if (envelope.message() instanceof Message.Beat beat && !envelope.from().equals(Given.W)) {
        said.add(beat.committed());
      }
      return envelope.message() instanceof Message.Accepted
          || envelope.from().equals(Given.W)
          || envelope.to().equals(Given.W);
    });

    cluster.run(Given.TIMEOUT.multipliedBy(2));

    assertThat(said).isNotEmpty().containsOnly(Revision.NONE);
  }
}
