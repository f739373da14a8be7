package dev.regent.controller.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.VoterSet;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: the genesis of a formation, and a voter that has lost its journal")
class L6LearnerTest {
  private static final Replica LEARNER = Ledgers.learner(Given.B, Ledgers.withSuccessor(Given.B));

  @Test
  @DisplayName("L6: genesis is a pure function of the vector and the settings hash")
  void genesisIsPure() {
    List<Voter> vector = Given.voters().voters();
    Entry genesis = Genesis.of(vector, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    assertThat(
            Genesis.of(vector.reversed(), "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl()))
        .isEqualTo(genesis);
    assertThat(
            formation(Genesis.of(vector, "other", ProtectionMode.AVAILABILITY, Given.LEASE.ttl())))
        .isNotEqualTo(formation(genesis));
    List<Voter> lost =
        List.of(Given.voter(Given.A), Given.successor(Given.B), Given.voter(Given.W));
    assertThat(formation(Genesis.of(lost, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl())))
        .isNotEqualTo(formation(genesis));
  }

  @Test
  @DisplayName("L6: a voter that the genesis names votes once it has accepted the genesis")
  void aFounderVotes() {
    Entry genesis =
        Genesis.of(Given.voters().voters(), "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    Replica fresh =
        Replica.blank(Given.B).apply(new JournalEvent.Created(Given.voter(Given.B).incarnation()));
    assertThat(fresh.isVoter()).isFalse();
    assertThat(store(fresh, genesis).isVoter()).isTrue();
  }

  @Test
  @DisplayName("L6: a learner answers no Prepare")
  void aLearnerDoesNotPromise() {
    assertThat(Acceptor.prepare(LEARNER, new Term(9), Given.A, false))
        .isEqualTo(new Acceptor.PrepareVerdict.Ignore());
  }

  @Test
  @DisplayName("L6: a learner stores entries, but does not vote")
  void aLearnerStoresEntriesWithoutVoting() {
    Replica after =
        store(LEARNER, Ledgers.entry(Given.revision(4, 1), Ledgers.withSuccessor(Given.B)));
    assertThat(after.acceptedRevision()).isEqualTo(Given.revision(4, 1));
    assertThat(after.isNamed()).isTrue();
    assertThat(after.isVoter()).isFalse();
  }

  @Test
  @DisplayName("L6: a learner is admitted when the entry that names it is committed")
  void aLearnerIsAdmittedByTheCommit() {
    assertThat(Acceptor.isAdmittedBy(LEARNER, Given.REVISION)).isTrue();
    assertThat(Acceptor.isAdmittedBy(LEARNER, Given.revision(3, 16))).isFalse();
  }

  @Test
  @DisplayName("L6: a commit by the leader of another term admits no learner")
  void anotherTermsCommitAdmitsNobody() {
    assertThat(Acceptor.isAdmittedBy(LEARNER, Given.revision(4, 99))).isFalse();
  }

  @Test
  @DisplayName("L6: a learner that the state does not name is not admitted")
  void aStrangerIsNotAdmitted() {
    Replica stranger = Ledgers.learner(Given.B, Given.voters());
    assertThat(Acceptor.isAdmittedBy(stranger, Given.REVISION)).isFalse();
  }

  @Test
  @DisplayName("L6: a voter that was replaced no longer votes")
  void aReplacedVoterVotesNoMore() {
    Replica old = Ledgers.voter(Given.B);
    Replica after =
        store(old, Ledgers.entry(Given.revision(3, 18), Ledgers.withSuccessor(Given.B)));
    assertThat(old.isVoter()).isTrue();
    assertThat(after.isVoter()).isFalse();
  }

  @Test
  @DisplayName("L6: an old copy of a replaced voter needs a new admission when it is named again")
  void aReplacedVoterNeedsANewAdmission() {
    Replica old = Ledgers.voter(Given.B);
    Replica replaced =
        store(old, Ledgers.entry(Given.revision(3, 18), Ledgers.withSuccessor(Given.B)));
    VoterSet again = Given.voters().replaced(Given.voter(Given.B), Given.revision(3, 19));
    Replica named = store(replaced, Ledgers.entry(Given.revision(3, 19), again));
    assertThat(named.isNamed()).isTrue();
    assertThat(named.isVoter()).isFalse();
    assertThat(Acceptor.isAdmittedBy(named, Given.revision(3, 19))).isTrue();
  }

  private static Object formation(Entry genesis) {
    return genesis.state().formation();
  }

  private static Replica store(Replica replica, Entry entry) {
    Acceptor.AcceptVerdict verdict = Acceptor.accept(replica, entry);
    assertThat(verdict).isInstanceOf(Acceptor.AcceptVerdict.Store.class);
    return Ledgers.after(replica, ((Acceptor.AcceptVerdict.Store) verdict).persist());
  }
}
