package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.Given;
import dev.regent.protocol.Format;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Round;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L1, L4, L8: which answers count in a pre-vote, in an election and for a leader")
class L1AskingTest {
  private static final Term HIGHER = new Term(40);
  private static final Duration BEAT = Given.ELECTION.beatInterval();

  @Test
  @DisplayName("L8: only a pre-vote for the requested term counts")
  void onlyAYesToThisTermCounts() {
    VoterCluster cluster = asking();
    Term term = ((Leadership.Asking) cluster.of(Given.A).leadership()).term();
    replied(cluster, term.next(), true);
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Asking.class);
    replied(cluster, term, false);
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Asking.class);
    assertThat(cluster.of(Given.A).leader()).isEmpty();
    replied(cluster, term, true);
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Candidate.class);
    assertThat(cluster.of(Given.A).leader()).isEmpty();
  }

  @Test
  @DisplayName("L8: a voter refuses a pre-vote for a term that is not above its promise")
  void aTermNotAboveThePromiseIsNotGranted() {
    VoterCluster cluster = asking();
    Term promised = cluster.of(Given.A).replica().promised();
    for (Term term : List.of(promised, promised.next())) {
      VoterStep step = cluster.tell(Given.B, Given.A, new Message.PreVote(term, Revision.NONE));
      assertThat(VoterCluster.sent(step))
          .containsExactly(
              new Message.PreVoteReply(
                  term,
                  term.isAbove(promised),
                  cluster.of(Given.A).replica().signature(),
                  promised));
    }
  }

  @Test
  @DisplayName("L1: a candidate yields to a higher promise, but not to a refusal under L8")
  void aCandidateGivesWayToAHigherPromise() {
    VoterCluster cluster = standing();
    Term term = ((Leadership.Candidate) cluster.of(Given.A).leadership()).term();
    cluster.tell(Given.B, Given.A, new Message.PrepareRefused(term, HIGHER, true));
    assertThat(cluster.of(Given.A).highestTerm()).isEqualTo(HIGHER);
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Candidate.class);
    cluster.tell(Given.B, Given.A, new Message.PrepareRefused(term.next(), HIGHER, false));
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Candidate.class);
    cluster.tell(Given.B, Given.A, new Message.PrepareRefused(term, HIGHER, false));
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Following.class);
  }

  @Test
  @DisplayName("L1: a voter's promise counts once, and only for the candidate's term")
  void aPromiseCountsOnce() {
    VoterCluster cluster = standing();
    Leadership.Candidate candidate = (Leadership.Candidate) cluster.of(Given.A).leadership();
    Message.Promise own = candidate.promises().getFirst();
    cluster.tell(Given.A, Given.A, own);
    assertThat(((Leadership.Candidate) cluster.of(Given.A).leadership()).promises()).hasSize(1);
    Message.Promise other =
        new Message.Promise(
            candidate.term().next(), Given.voter(Given.B), own.accepted(), own.slot());
    cluster.tell(Given.B, Given.A, other);
    assertThat(cluster.of(Given.A).isLeading()).isFalse();
    Message.Promise second =
        new Message.Promise(candidate.term(), Given.voter(Given.B), own.accepted(), own.slot());
    cluster.tell(Given.B, Given.A, second);
    assertThat(cluster.of(Given.A).isLeading()).isTrue();
  }

  @Test
  @DisplayName("L8: a failed pre-vote is repeated after a pause that depends on the voter's rank")
  void aFailedPreVoteIsRepeatedAfterAStaggeredPause() {
    VoterCluster cluster = asking();
    MonotonicTime until = endInVain(cluster);
    assertThat(VoterRules.nextWake(cluster.of(Given.A)))
        .isEqualTo(until.plus(Given.ELECTION.stagger().multipliedBy(3)));
  }

  @Test
  @DisplayName("L8: a failed candidacy is repeated after the same pause")
  void aCandidateAsksAgain() {
    VoterCluster cluster = standing();
    MonotonicTime until = endInVain(cluster);
    cluster.now = until.plus(Given.ELECTION.stagger().multipliedBy(3));
    VoterStep again = cluster.give(Given.A, new VoterInput.Wake());
    assertThat(VoterCluster.sent(again)).hasSize(2).allMatch(Message.PreVote.class::isInstance);
  }

  /** Asserts that the voter gives up exactly at its deadline, and returns that deadline. */
  private static MonotonicTime endInVain(VoterCluster cluster) {
    Leadership before = cluster.of(Given.A).leadership();
    MonotonicTime until = VoterRules.nextWake(cluster.of(Given.A));
    cluster.now = until.minus(Duration.ofMillis(1));
    cluster.give(Given.A, new VoterInput.Wake());
    assertThat(cluster.of(Given.A).leadership()).hasSameClassAs(before);
    cluster.now = until;
    cluster.give(Given.A, new VoterInput.Wake());
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Following.class);
    return until;
  }

  @Test
  @DisplayName("L2, L4: an old leader's Accept and heartbeat are refused with the higher promise")
  void anOldLeaderIsToldOfTheHigherPromise() {
    VoterCluster cluster = VoterCluster.formed();
    Entry entry = cluster.of(Given.A).replica().accepted().orElseThrow();
    cluster.tell(Given.B, Given.A, new Message.Prepare(HIGHER, true));
    Entry next =
        new Entry(
            entry.revision().nextIn(entry.revision().term()),
            entry.revision(),
            entry.event(),
            entry.state(),
            entry.at(),
            Optional.empty(),
            Optional.empty());
    assertThat(VoterCluster.sent(cluster.tell(Given.W, Given.A, new Message.Accept(next))))
        .containsExactly(new Message.AcceptRefused(next.revision(), HIGHER));
    assertThat(
            VoterCluster.sent(
                cluster.tell(
                    Given.W,
                    Given.A,
                    new Message.Beat(
                        entry.revision().term(), entry.revision(), 1, Optional.empty()))))
        .containsExactly(new Message.AcceptRefused(entry.revision(), HIGHER));
    assertThat(
            VoterCluster.sent(
                cluster.tell(Given.W, Given.A, new Message.Prepare(new Term(9), true))))
        .containsExactly(new Message.PrepareRefused(new Term(9), HIGHER, false));
  }

  @Test
  @DisplayName("L4: a refusal without a higher term does not end the leadership")
  void anEqualTermEndsNoLead() {
    VoterCluster cluster = VoterCluster.formed();
    Term term = cluster.leading(Given.W).term();
    cluster.tell(Given.A, Given.W, new Message.AcceptRefused(Given.REVISION, term));
    assertThat(cluster.leaders()).containsExactly(Given.W);
    assertThat(cluster.of(Given.W).leader()).contains(Given.W);
  }

  @Test
  @DisplayName("L6: a leader sends heartbeats at its interval, and resends no acknowledged entry")
  void aLeaderSendsHeartbeatsAtItsInterval() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.run(BEAT);
    MonotonicTime last = cluster.leading(Given.W).lastBeat();
    cluster.now = last.plus(BEAT).minus(Duration.ofMillis(1));
    assertThat(VoterCluster.sent(cluster.give(Given.W, new VoterInput.Wake()))).isEmpty();
    cluster.now = last.plus(BEAT);
    VoterStep step = cluster.give(Given.W, new VoterInput.Wake());
    assertThat(VoterCluster.sent(step)).hasSize(2).allMatch(Message.Beat.class::isInstance);
    assertThat(VoterRules.nextWake(cluster.of(Given.W))).isEqualTo(cluster.now.plus(BEAT));
  }

  @Test
  @DisplayName("L8: a leader counts only answers to heartbeats of its own term")
  void onlyAnswersOfItsTermCount() {
    VoterCluster cluster = VoterCluster.formed();
    var contacts = cluster.leading(Given.W).contacts();
    Term term = cluster.leading(Given.W).term();
    var slot = ((Message.BeatReply) lastReply(cluster)).slot();
    long now = cluster.now.plus(Duration.ofSeconds(9)).nanos();
    cluster.tell(Given.A, Given.W, reply(term.next(), now, slot));
    cluster.tell(Given.A, Given.W, reply(term, 0, slot));
    assertThat(cluster.leading(Given.W).contacts()).isEqualTo(contacts);
    cluster.tell(Given.A, Given.W, reply(term, now, slot));
    assertThat(cluster.leading(Given.W).contacts()).hasSize(contacts.size()).isNotEqualTo(contacts);
  }

  private static Message reply(Term term, long sequence, SlotReport slot) {
    return new Message.BeatReply(
        term,
        sequence,
        Given.voter(Given.A),
        Given.REVISION,
        slot,
        Optional.empty(),
        Optional.of(Format.NEWEST));
  }

  @Test
  @DisplayName("L8: a follower with a slow disk keeps its leader")
  void aFollowersSlowDiskDoesNotChangeItsLeader() {
    VoterCluster cluster = VoterCluster.formed();
    VoterStep step = cluster.give(Given.A, new VoterInput.PersistTook(Duration.ofHours(1)));
    assertThat(step.effects()).isEmpty();
    assertThat(cluster.of(Given.A).leader()).contains(Given.W);
  }

  @Test
  @DisplayName("L6: a message of another formation is refused and reported")
  void anotherFormationIsRefused() {
    VoterCluster cluster = VoterCluster.formed();
    Envelope own = cluster.envelope(Given.B, Given.A, new Message.Prepare(HIGHER, true));
    Envelope foreign =
        new Envelope(
            own.database(),
            Optional.of(new FormationId("beef")),
            own.from(),
            own.to(),
            own.message());
    VoterStep step = cluster.give(Given.A, new VoterInput.Received(foreign));
    assertThat(step.persist()).isEmpty();
    assertThat(step.effects())
        .singleElement()
        .isInstanceOfSatisfying(
            Effect.Note.class, note -> assertThat(note.level()).isEqualTo(Effect.Level.ERROR));
  }

  @Test
  @DisplayName("L5: a voter only logs a message that is meant for an agent")
  void anAgentsMessageIsNoted() {
    VoterCluster cluster = VoterCluster.formed();
    Round round = new Round(1);
    List<Message> messages =
        List.of(
            new Message.ReportRequest(Given.ON_A, Given.REVISION, 1),
            new Message.LeaseAck(
                Given.T1,
                Given.ON_A,
                round,
                Given.voter(Given.B),
                Given.REVISION,
                Optional.empty(),
                Optional.empty()),
            new Message.LeaseRefused(Given.T1, Given.ON_A, round, "why"),
            new Message.ReleaseAck(Given.T1, Given.ON_A, round, Given.voter(Given.B)),
            Given.stand(Given.REVISION));
    for (Message message : messages) {
      assertThat(message.isForAgent()).isTrue();
      VoterStep step = cluster.tell(Given.B, Given.A, message);
      assertThat(step.effects()).singleElement().isInstanceOf(Effect.Note.class);
    }
  }

  @Test
  @DisplayName("L6: only a leader knows which entry is committed")
  void onlyALeaderKnowsWhatIsCommitted() {
    VoterCluster cluster = VoterCluster.formed();
    assertThat(VoterRules.committed(cluster.of(Given.W)))
        .isEqualTo(cluster.leading(Given.W).committed().revision());
    assertThat(VoterRules.committed(cluster.of(Given.A))).isEqualTo(Revision.NONE);
    assertThat(VoterCluster.setup(Given.A).isWitness(Given.W)).isTrue();
    assertThat(VoterCluster.setup(Given.A).isWitness(Given.B)).isFalse();
  }

  private static Message lastReply(VoterCluster cluster) {
    return cluster.steps.stream()
        .flatMap(step -> VoterCluster.sent(step).stream())
        .filter(Message.BeatReply.class::isInstance)
        .reduce((first, second) -> second)
        .orElseThrow();
  }

  /** Node a has heard no leader for an election timeout, and all messages are lost. */
  private static VoterCluster asking() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    cluster.now = VoterRules.nextWake(cluster.of(Given.A));
    cluster.give(Given.A, new VoterInput.Wake());
    assertThat(cluster.of(Given.A).leadership()).isInstanceOf(Leadership.Asking.class);
    return cluster;
  }

  private static VoterCluster standing() {
    VoterCluster cluster = asking();
    replied(cluster, ((Leadership.Asking) cluster.of(Given.A).leadership()).term(), true);
    return cluster;
  }

  private static void replied(VoterCluster cluster, Term term, boolean granted) {
    cluster.tell(
        Given.B,
        Given.A,
        new Message.PreVoteReply(
            term, granted, Given.voter(Given.B), cluster.of(Given.A).replica().promised()));
  }
}
