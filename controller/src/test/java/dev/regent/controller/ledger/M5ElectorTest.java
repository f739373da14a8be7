package dev.regent.controller.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.StateChange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M5: a node that has left the voter set")
class M5ElectorTest {
  private static final DatabaseState BEFORE = Given.state(Given.primary());
  private static final Revision REMOVED = Given.revision(3, 18);
  private static final Replica VOTER =
      Replica.blank(Given.B)
          .apply(new JournalEvent.Created(Given.voter(Given.B).incarnation()))
          .apply(new JournalEvent.EntryAccepted(entry(Given.REVISION, BEFORE)))
          .apply(new JournalEvent.Admitted());

  @Test
  @DisplayName("M5: a removed voter still promises and acknowledges for an older voter set")
  void aRemovedVoterStillPromisesForAnOlderVoterSet() {
    Replica left = VOTER.apply(new JournalEvent.EntryAccepted(entry(REMOVED, without())));
    assertThat(VOTER.isVoter()).isTrue();
    assertThat(left.isVoter()).isFalse();
    assertThat(left.isElector()).isTrue();
    assertThat(Acceptor.prepare(left, Given.revision(9, 0).term(), Given.A, false))
        .isInstanceOf(Acceptor.PrepareVerdict.Promise.class);
  }

  @Test
  @DisplayName("M3: a removed voter needs a new incarnation to vote again, once that is committed")
  void aRemovedVoterNeedsANewIncarnationToVoteAgain() {
    DatabaseState recorded =
        StateChange.apply(
            without(),
            REMOVED,
            new LedgerEvent.MembersRecorded(members(Given.A, Given.B, Given.W)));
    Revision ordered = Given.revision(3, 19);
    Replica left = VOTER.apply(new JournalEvent.EntryAccepted(entry(ordered, recorded)));
    assertThat(Acceptor.mustStartNewJournal(left, REMOVED)).isFalse();
    assertThat(Acceptor.mustStartNewJournal(left, ordered)).isTrue();
    assertThat(Acceptor.mustStartNewJournal(VOTER, ordered)).isFalse();
    DatabaseState plain =
        StateChange.apply(recorded, ordered, new LedgerEvent.VoteOrdered(Given.B, false, "ann"));
    assertThat(
            Acceptor.mustStartNewJournal(
                VOTER.apply(new JournalEvent.EntryAccepted(entry(ordered, plain))), ordered))
        .isFalse();
  }

  private static List<Member> members(NodeId... nodes) {
    return Stream.of(nodes).map(Given::member).toList();
  }

  private static DatabaseState without() {
    return StateChange.apply(BEFORE, REMOVED, new LedgerEvent.VoterRemoved(Given.B));
  }

  private static Entry entry(Revision revision, DatabaseState state) {
    return new Entry(
        revision,
        Revision.NONE,
        new LedgerEvent.LeaderElected(Given.W),
        state,
        Given.WALL,
        Optional.empty(),
        Optional.empty());
  }
}
