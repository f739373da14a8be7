package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Genesis;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.serialization.Specimens;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Member;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** L9: which envelopes reach the agent of a node that was recovered. */
class AgentsTest {
  private static final Entry GENESIS =
      Genesis.of(List.of(), "", ProtectionMode.AVAILABILITY, Duration.ofSeconds(4));
  private static final FormationId OLD = GENESIS.state().formation();
  private static final FormationId NEW = OLD.successor(1);

  private final Agents agents = new Agents();
  private final List<FormationId> delivered = new ArrayList<>();

  @BeforeEach
  void register() {
    agents.register(Clusters.ORDERS, envelope -> delivered.add(envelope.formation().orElseThrow()));
  }

  @Test
  void noInstructionArrivesBeforeTheVoterHasReadItsJournal() {
    instructFromBoth();

    assertThat(delivered).isEmpty();
  }

  @Test
  void theSupersededClusterIsRefusedEvenWhileTheVoterRestarts() {
    agents.observe(Clusters.ORDERS, new VoterView.Snapshot.Up(recoveredVoter()));
    instructFromBoth();
    agents.observe(Clusters.ORDERS, new VoterView.Snapshot.Down("starting over"));
    instructFromBoth();

    assertThat(delivered).containsExactly(NEW, NEW);
  }

  private void instructFromBoth() {
    Instruction instruction = Specimens.one(Instruction.class);
    for (FormationId formation : List.of(OLD, NEW)) {
      agents.deliver(
          new Envelope(
              Clusters.ORDERS, Optional.of(formation), Clusters.B, Clusters.A, instruction));
    }
  }

  private static VoterState recoveredVoter() {
    VoterSetup setup = Clusters.setup(Clusters.A);
    Replica replica = Replica.blank(Clusters.A).apply(new JournalEvent.Created(new Incarnation(1)));
    var event =
        new LedgerEvent.ClusterRecovered(
            NEW, replica.signature(), Specimens.one(Member.class), List.of(), "ann");
    Entry entry = Ballot.propose(GENESIS, new Term(1), event, Instant.EPOCH);
    return VoterRules.initial(
        setup, replica.apply(new JournalEvent.EntryAccepted(entry)), MonotonicTime.ZERO);
  }
}
