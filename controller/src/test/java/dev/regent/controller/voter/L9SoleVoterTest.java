package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Replica;
import dev.regent.controller.ledger.SoleVoter;
import dev.regent.controller.role.Given;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L9: one survivor continues the ledger, and the lost voters are refused")
class L9SoleVoterTest {
  private static final Duration SETTLED = Duration.ofSeconds(20);
  private static final String RULES = "host app app 10.0.0.0/24 scram-sha-256";

  private final VoterCluster cluster = VoterCluster.formed();

  @BeforeEach
  void recoverOnB() {
    var rules = new LedgerEvent.AccessRulesChanged(Optional.of(RULES), "ann");
    cluster.change(Given.W, turn -> Proposals.propose(turn, rules));
    cluster.run(SETTLED);
    cluster.isolate(Given.B);
    Replica replica = cluster.of(Given.B).replica();
    var event =
        new LedgerEvent.ClusterRecovered(
            state(Given.B).formation().successor(7),
            replica.signature(),
            Given.member(Given.B),
            List.of(Given.A, Given.W),
            "ann");
    for (JournalEvent next : SoleVoter.of(replica, event, Given.WALL)) {
      replica = replica.apply(next);
    }
    cluster.start(Given.B, replica, new Incarnation(1));
    cluster.run(SETTLED);
  }

  private DatabaseState state(NodeId node) {
    return cluster.of(node).replica().state().orElseThrow();
  }

  @Test
  void theSurvivorLeadsAloneWithItsSettingsAndHigherTimelines() {
    assertThat(cluster.leading(Given.B).active()).isTrue();
    assertThat(state(Given.B).voters().nodes()).containsExactly(Given.B);
    assertThat(cluster.of(Given.B).replica().settings().accessRules()).contains(RULES);
    assertThat(state(Given.B).highestTimeline().number())
        .isEqualTo(state(Given.A).highestTimeline().number() + TimelineId.UNSEEN);
  }

  @Test
  void lostVotersThatReachTheSurvivorGiveUpTheirVotes() {
    Revision before = cluster.of(Given.B).replica().acceptedRevision();
    assertThat(cluster.leaders()).contains(Given.W);

    cluster.cut(_ -> false);
    cluster.run(SETTLED);

    assertThat(cluster.leaders()).containsExactly(Given.B);
    assertThat(cluster.of(Given.B).replica().acceptedRevision()).isEqualTo(before);
    assertThat(List.of(Given.A, Given.W)).noneMatch(node -> cluster.of(node).replica().isFormed());
  }

  @Test
  void aWitnessCannotSupersedeTheCluster() {
    Envelope own = cluster.envelope(Given.W, Given.A, new Message.HandOver(Term.ZERO));
    var claim =
        new Envelope(
            own.database(),
            own.formation().map(formation -> formation.successor(8)),
            Given.W,
            Given.A,
            own.message());

    cluster.give(Given.A, new VoterInput.Received(claim));

    assertThat(cluster.of(Given.A).replica().isVoter()).isTrue();
  }
}
