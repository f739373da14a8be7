package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: a voter whose journal was rolled back")
class L6WentBackTest {
  private static final Incarnation FRESH = new Incarnation(77);

  @Test
  @DisplayName(
      "L6: a voter behind its high-water mark becomes a learner, is replaced, and votes again")
  void aVoterBehindItsMarkBecomesALearner() {
    VoterCluster cluster = VoterCluster.formed();
    Replica old = cluster.of(Given.B).replica();
    elect(cluster, Given.A);
    Optional<HighWaterMark> mark = cluster.of(Given.B).mark();

    VoterStep first = restart(cluster, old, mark);

    assertThat(first.persist()).containsExactly(new JournalEvent.Created(FRESH));
    assertThat(cluster.of(Given.B).replica().isFormed()).isFalse();
    assertThat(
            VoterCluster.sent(
                cluster.tell(Given.A, Given.B, new Message.Prepare(new Term(99), true))))
        .isEmpty();
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.of(Given.B).replica().isVoter()).isTrue();
    assertThat(codes(cluster, Given.B)).containsExactly("journal-went-back");
  }

  @Test
  @DisplayName(
      "L6: a journal is accepted if it reaches its mark, or the mark is absent or another's")
  void aJournalThatReachesItsMarkIsAccepted() {
    VoterCluster cluster = VoterCluster.formed();
    Replica old = cluster.of(Given.B).replica();
    HighWaterMark mark = cluster.of(Given.B).mark().orElseThrow();
    var others =
        new HighWaterMark(FRESH, new Term(99), Given.revision(99, 999), Given.revision(99, 999));

    for (var known :
        List.of(Optional.of(mark), Optional.<HighWaterMark>empty(), Optional.of(others))) {
      assertThat(restart(cluster, old, known).persist()).isEmpty();
      assertThat(cluster.of(Given.B).replica().isVoter()).isTrue();
    }
  }

  @Test
  @DisplayName("L6: a lost promise alone counts as a rollback")
  void aLostPromiseAloneCountsAsARollback() {
    VoterCluster cluster = VoterCluster.formed();
    Replica old = cluster.of(Given.B).replica();
    cluster.cut(envelope -> true);
    cluster.tell(Given.A, Given.B, new Message.Prepare(new Term(99), true));
    assertThat(restart(cluster, old, cluster.of(Given.B).mark()).persist())
        .containsExactly(new JournalEvent.Created(FRESH));
  }

  @Test
  @DisplayName("L6: the leader detects a rollback of a voter's whole state directory")
  void theLeaderDetectsARollbackOfTheWholeStateDirectory() {
    VoterCluster cluster = VoterCluster.formed();
    Replica old = cluster.of(Given.B).replica();
    cluster.give(Given.W, new VoterInput.Wake());
    elect(cluster, Given.A);
    cluster.run(Duration.ofSeconds(2));
    assertThat(codes(cluster, Given.A)).isEmpty();

    restart(cluster, old, Optional.empty());
    cluster.run(Duration.ofSeconds(2));

    assertThat(codes(cluster, Given.A)).containsExactly("voter-went-back");
  }

  @Test
  @DisplayName("I4: a returning voter reports a committed entry that the others have lost")
  void aCommittedEntryThatTheOthersLostIsReported() {
    VoterCluster cluster = VoterCluster.formed();
    Entry common = cluster.of(Given.W).replica().accepted().orElseThrow();
    Entry lost = next(common, common.revision().term(), new LedgerEvent.BootstrapStarted(Given.A));
    cluster.cut(envelope -> true);
    cluster.tell(Given.W, Given.B, new Message.Accept(lost));
    cluster.tell(
        Given.W,
        Given.B,
        new Message.Beat(lost.revision().term(), lost.revision(), 1, Optional.empty()));
    Term later = lost.revision().term().next();

    Entry whole = next(lost, later, new LedgerEvent.LeaderElected(Given.A));
    assertThat(whole.omits(lost.revision())).isFalse();
    Entry without = next(common, later, new LedgerEvent.LeaderElected(Given.A));
    Entry latest = next(without, later, new LedgerEvent.BootstrapStarted(Given.A));
    cluster.tell(Given.A, Given.B, new Message.Accept(latest));

    assertThat(codes(cluster, Given.B)).containsExactly("ledger-went-back");
  }

  private static Entry next(Entry before, Term term, LedgerEvent event) {
    return Ballot.propose(before, term, event, Given.WALL);
  }

  private static VoterStep restart(
      VoterCluster cluster, Replica journal, Optional<HighWaterMark> mark) {
    cluster.voters.put(
        Given.B, VoterRules.initial(VoterCluster.setup(Given.B), journal, cluster.now));
    return cluster.give(Given.B, new VoterInput.Recovered(FRESH, mark, AcknowledgedWal.NONE));
  }

  private static void elect(VoterCluster cluster, NodeId node) {
    cluster.tell(Given.W, node, new Message.HandOver(cluster.leading(Given.W).term()));
    cluster.deliver();
    assertThat(cluster.leaders()).containsExactly(node);
  }

  private static List<String> codes(VoterCluster cluster, NodeId node) {
    return cluster.of(node).observations().upkeep().warnings().stream().map(Warning::code).toList();
  }
}
