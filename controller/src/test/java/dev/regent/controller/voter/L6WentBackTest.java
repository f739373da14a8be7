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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: a voter whose journal went back in time")
class L6WentBackTest {
  private static final Incarnation FRESH = new Incarnation(77);

  @Test
  @DisplayName("L6: below its mark it begins anew, is replaced by event, and votes again")
  void aVoterBehindItsMarkBecomesALearner() {
    Cell cell = Cell.formed();
    Replica old = cell.of(Given.B).replica();
    elect(cell, Given.A);
    Optional<HighWaterMark> mark = cell.of(Given.B).mark();

    VoterStep first = restart(cell, old, mark);

    assertThat(first.persist()).containsExactly(new JournalEvent.Created(FRESH));
    assertThat(cell.of(Given.B).replica().isFormed()).isFalse();
    assertThat(Cell.sent(cell.tell(Given.A, Given.B, new Message.Prepare(new Term(99), true))))
        .isEmpty();
    cell.run(Duration.ofSeconds(10));
    assertThat(cell.of(Given.B).replica().isVoter()).isTrue();
    assertThat(codes(cell, Given.B)).containsExactly("journal-went-back");
  }

  @Test
  @DisplayName("L6: a journal that is as far as its mark, or has none or another's, is as it was")
  void aJournalThatReachesItsMarkIsAccepted() {
    Cell cell = Cell.formed();
    Replica old = cell.of(Given.B).replica();
    HighWaterMark mark = cell.of(Given.B).mark().orElseThrow();
    var others =
        new HighWaterMark(FRESH, new Term(99), Given.revision(99, 999), Given.revision(99, 999));

    for (var known :
        List.of(Optional.of(mark), Optional.<HighWaterMark>empty(), Optional.of(others))) {
      assertThat(restart(cell, old, known).persist()).isEmpty();
      assertThat(cell.of(Given.B).replica().isVoter()).isTrue();
    }
  }

  @Test
  @DisplayName("L6: a promise alone is remembered too")
  void aLostPromiseAloneCountsAsARollback() {
    Cell cell = Cell.formed();
    Replica old = cell.of(Given.B).replica();
    cell.cut(envelope -> true);
    cell.tell(Given.A, Given.B, new Message.Prepare(new Term(99), true));
    assertThat(restart(cell, old, cell.of(Given.B).mark()).persist())
        .containsExactly(new JournalEvent.Created(FRESH));
  }

  @Test
  @DisplayName("L6: its leader sees a state directory that went back as a whole")
  void theLeaderDetectsARollbackOfTheWholeStateDirectory() {
    Cell cell = Cell.formed();
    Replica old = cell.of(Given.B).replica();
    cell.give(Given.W, new VoterInput.Wake());
    elect(cell, Given.A);
    cell.run(Duration.ofSeconds(2));
    assertThat(codes(cell, Given.A)).isEmpty();

    restart(cell, old, Optional.empty());
    cell.run(Duration.ofSeconds(2));

    assertThat(codes(cell, Given.A)).containsExactly("voter-went-back");
  }

  @Test
  @DisplayName("I4: who comes back with a committed entry that the others have lost says so")
  void aCommittedEntryThatTheOthersLostIsReported() {
    Cell cell = Cell.formed();
    Entry common = cell.of(Given.W).replica().accepted().orElseThrow();
    Entry lost = next(common, common.revision().term(), new LedgerEvent.BootstrapStarted(Given.A));
    cell.cut(envelope -> true);
    cell.tell(Given.W, Given.B, new Message.Accept(lost));
    cell.tell(
        Given.W,
        Given.B,
        new Message.Beat(lost.revision().term(), lost.revision(), 1, Optional.empty()));
    Term later = lost.revision().term().next();

    Entry whole = next(lost, later, new LedgerEvent.LeaderElected(Given.A));
    assertThat(whole.omits(lost.revision())).isFalse();
    Entry without = next(common, later, new LedgerEvent.LeaderElected(Given.A));
    Entry latest = next(without, later, new LedgerEvent.BootstrapStarted(Given.A));
    cell.tell(Given.A, Given.B, new Message.Accept(latest));

    assertThat(codes(cell, Given.B)).containsExactly("ledger-went-back");
  }

  private static Entry next(Entry before, Term term, LedgerEvent event) {
    return Ballot.propose(before, term, event, Given.WALL);
  }

  private static VoterStep restart(Cell cell, Replica journal, Optional<HighWaterMark> mark) {
    cell.voters.put(Given.B, VoterRules.initial(Cell.setup(Given.B), journal, cell.now));
    return cell.give(Given.B, new VoterInput.Recovered(FRESH, mark));
  }

  private static void elect(Cell cell, NodeId node) {
    cell.tell(Given.W, node, new Message.HandOver(cell.leading(Given.W).term()));
    cell.deliver();
    assertThat(cell.leaders()).containsExactly(node);
  }

  private static List<String> codes(Cell cell, NodeId node) {
    return cell.of(node).observations().upkeep().warnings().stream().map(Warning::code).toList();
  }
}
