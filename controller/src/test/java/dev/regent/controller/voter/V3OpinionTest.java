package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.actor.voter.VoterLogic;
import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.controller.role.StateBuilder;
import dev.regent.controller.role.view.Observations;
import dev.regent.protocol.Format;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Round;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("V2, V3, V4: the life cycle of a voter's lease grant")
class V3OpinionTest {
  private static final Duration TTL = Given.LEASE.ttl();
  private static final Message REQUEST =
      new Message.LeaseRequest(Given.T1, Given.ON_A, new Round(1));

  @Test
  @DisplayName("V3: after a restart the grant counts as taken for one maximum TTL (trace 14)")
  void aRestartedVoterGivesNothingForOneTtl() {
    VoterCluster cluster = restarted();
    cluster.now = cluster.now.plus(TTL).minus(Duration.ofNanos(1));
    assertThat(asked(cluster)).isInstanceOf(Message.LeaseRefused.class);
    cluster.now = cluster.now.plus(Duration.ofNanos(1));
    assertThat(asked(cluster)).isInstanceOf(Message.LeaseAck.class);
  }

  @Test
  @DisplayName("V3: only a daemon's first voter counts its wait from the opening of the journal")
  void onlyTheFirstStartCountsFromTheOpeningOfTheJournal() {
    VoterCluster cluster = restarted();
    VoterSetup setup = cluster.of(Given.B).setup();
    Replica kept = journal(Given.B, Given.primary());
    MonotonicTime opened = cluster.now;
    MonotonicTime now = opened.plus(Duration.ofSeconds(3));
    VoterLogic logic = VoterLogic.core(Optional.of(opened));

    VoterState first = logic.initial(setup, kept, now);
    var _ = logic.decide(first, new VoterInput.Wake(), now, Given.WALL);

    assertThat(first.slot().end()).hasValue(opened.plus(TTL));
    assertThat(first.watch().opinionFrom())
        .isEqualTo(now.plus(TTL).plus(Given.LEASE.suspectTime()));
    assertThat(logic.initial(setup, kept, now).slot().end()).hasValue(now.plus(TTL));
  }

  @Test
  @DisplayName(
      "V3: a restarted voter has no opinion on silence for that time plus the suspect time")
  void aRestartedVoterHasNoOpinion() {
    VoterCluster cluster = restarted();
    cluster.now = cluster.now.plus(TTL).plus(Given.LEASE.suspectTime()).minus(Duration.ofNanos(1));
    assertThat(slot(cluster).opinion()).isFalse();
    cluster.now = cluster.now.plus(Duration.ofNanos(1));
    assertThat(slot(cluster).opinion()).isTrue();
  }

  @Test
  @DisplayName(
      "V1, V3: the formation's maximum TTL counts, whatever the node's configuration file says")
  void theFormationsTtlCounts() {
    Duration longer = TTL.multipliedBy(3);
    VoterCluster cluster = restarted(Optional.of(longer));
    cluster.now = cluster.now.plus(longer).minus(Duration.ofNanos(1));
    assertThat(asked(cluster)).isInstanceOf(Message.LeaseRefused.class);
    cluster.now = cluster.now.plus(Duration.ofNanos(1));
    assertThat(asked(cluster)).isInstanceOf(Message.LeaseAck.class);
    assertThat(slot(cluster).remainingMillis()).isEqualTo(longer.toMillis());
    assertThat(slot(cluster).opinion()).isFalse();
    cluster.now = cluster.now.plus(Given.LEASE.suspectTime());
    assertThat(slot(cluster).opinion()).isTrue();
  }

  @Test
  @DisplayName("V3: a leader that steps down still knows which voter has no opinion")
  void aFormerLeaderRemembersWhoHasJustStarted() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.restart(Given.B);
    cluster.run(Given.TIMEOUT);
    cluster.isolate(Given.W);
    cluster.tell(Given.A, Given.W, new Message.AcceptRefused(Given.REVISION, new Term(40)));
    assertThat(cluster.leaders()).isEmpty();
    assertThat(VoterHealthReport.of(cluster.of(Given.W), cluster.now))
        .anyMatch(health -> health.voter().equals(Given.B) && health.unable().isPresent());
  }

  @Test
  @DisplayName("V3: a learner that is admitted waits for the formation's maximum TTL")
  void aLearnerWaitsForTheFormationsTtl() {
    Duration longer = TTL.multipliedBy(3);
    VoterCluster cluster = restarted();
    Replica named = successorOfB(Given.revoked(), Optional.of(longer));
    cluster.start(Given.B, named, named.incarnation().orElseThrow());
    assertThat(told(cluster, Given.REVISION).remainingMillis()).isEqualTo(longer.toMillis());
  }

  @Test
  @DisplayName("R1: a renewal ends the silence, and the token that the state names is watched")
  void aRenewalEndsTheSilence() {
    VoterCluster cluster = restarted();
    cluster.now = cluster.now.plus(TTL);
    assertThat(slot(cluster).silentMillis()).isEqualTo(TTL.toMillis());
    asked(cluster);
    assertThat(slot(cluster).silentMillis()).isZero();
    assertThat(slot(cluster).watched()).contains(Given.T1);
  }

  @Test
  @DisplayName("L7: an ack carries the voter and the revision of its voter set")
  void anAckCarriesTheVoterSet() {
    VoterCluster cluster = restarted();
    cluster.now = cluster.now.plus(TTL);
    Message.LeaseAck ack = (Message.LeaseAck) asked(cluster);
    assertThat(ack.voter().isSame(Given.voter(Given.B))).isTrue();
    assertThat(ack.votersSince()).isEqualTo(Given.revision(0, 1));
  }

  @Test
  @DisplayName("V4: a Release frees the grant and is acknowledged")
  void aReleaseEmptiesTheSlot() {
    VoterCluster cluster = restarted();
    cluster.now = cluster.now.plus(TTL);
    asked(cluster);
    cluster.tell(Given.A, Given.B, new Message.Release(Given.T1, Given.ON_A, new Round(2)));
    assertThat(cluster.of(Given.B).slot()).isEqualTo(new LeaseSlot.Empty());
  }

  @Test
  @DisplayName("V2: a voter that the accepted state does not name grants nothing")
  void aVoterThatTheStateDoesNotNameGrantsNothing() {
    VoterCluster cluster = restarted();
    Replica lost =
        new Replica(
            Given.B,
            Optional.of(Given.successor(Given.B).incarnation()),
            new Term(3),
            Optional.empty(),
            cluster.of(Given.B).replica().accepted(),
            Optional.empty(),
            true);
    cluster.start(Given.B, lost, Given.successor(Given.B).incarnation());
    cluster.now = cluster.now.plus(TTL);
    assertThat(asked(cluster)).isInstanceOf(Message.LeaseRefused.class);
  }

  @Test
  @DisplayName("V3: a learner's grant is not free, even if the committed state already names it")
  void aLearnersSlotIsNotFree() {
    VoterCluster cluster = restarted();
    Replica named = successorOfB(Given.revoked());
    cluster.start(Given.B, named, named.incarnation().orElseThrow());
    assertThat(told(cluster, Given.revision(3, 16)).free()).as("not admitted yet").isFalse();
    assertThat(told(cluster, Given.REVISION).free()).as("admitted just now").isFalse();
    cluster.now = cluster.now.plus(TTL);
    assertThat(told(cluster, Given.REVISION).free()).isTrue();
  }

  @Test
  @DisplayName(
      "V2: a leader keeps each reported grant with the revision that its voter had accepted")
  void aReportedGrantIsKeptWithTheVotersAcceptedRevision() {
    VoterCluster cluster = VoterCluster.formed();
    Term term = cluster.leading(Given.W).term();
    SlotReport free =
        new SlotReport(
            Optional.empty(),
            true,
            0,
            Optional.empty(),
            0,
            true,
            Optional.empty(),
            Optional.empty());
    cluster.tell(
        Given.B,
        Given.W,
        new Message.BeatReply(
            term,
            0,
            Given.voter(Given.B),
            Given.REVISION,
            free,
            Optional.empty(),
            Optional.of(Format.NEWEST)));
    assertThat(cluster.of(Given.W).observations().slot(Given.B).orElseThrow().what())
        .isEqualTo(new Observations.ToldSlot(Given.voter(Given.B), Given.REVISION, free));
    cluster.tell(
        Given.B, Given.W, new Message.Promise(term, Given.voter(Given.B), Optional.empty(), free));
    assertThat(cluster.of(Given.W).observations().slot(Given.B).orElseThrow().what().accepted())
        .isEqualTo(Revision.NONE);
  }

  private static Message asked(VoterCluster cluster) {
    VoterStep step = cluster.tell(Given.A, Given.B, REQUEST);
    assertThat(step.persist()).isEmpty();
    return VoterCluster.sent(step).getFirst();
  }

  private static SlotReport slot(VoterCluster cluster) {
    return told(cluster, Given.REVISION);
  }

  private static SlotReport told(VoterCluster cluster, Revision committed) {
    VoterStep step =
        cluster.tell(
            Given.W, Given.B, new Message.Beat(new Term(3), committed, 1, Optional.empty()));
    return VoterCluster.sent(step).stream()
        .filter(Message.BeatReply.class::isInstance)
        .map(message -> ((Message.BeatReply) message).slot())
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns b with a new journal. Its accepted state names it, but it does not yet know that it
   * votes.
   */
  private static Replica successorOfB(Phase phase) {
    return successorOfB(phase, Optional.empty());
  }

  private static Replica successorOfB(Phase phase, Optional<Duration> ttl) {
    DatabaseState base = Given.state(phase);
    Voter successor = Given.successor(Given.B);
    DatabaseState state =
        StateBuilder.from(base)
            .voters(base.voters().replaced(successor, Given.revision(3, 16)))
            .ttl(ttl)
            .build();
    return replicaOf(successor, state);
  }

  private static Replica replicaOf(Voter successor, DatabaseState state) {
    return new Replica(
        Given.B,
        Optional.of(successor.incarnation()),
        new Term(3),
        Optional.of(Given.W),
        Optional.of(
            new Entry(
                Given.REVISION,
                Given.revision(3, 16),
                new LedgerEvent.VoterReplaced(successor),
                state,
                Given.WALL,
                Optional.empty(),
                Optional.empty())),
        Optional.empty(),
        false);
  }

  /** Voters that just restarted and had accepted that a is the primary under T1. */
  private static VoterCluster restarted() {
    return restarted(Optional.empty());
  }

  private static VoterCluster restarted(Optional<Duration> ttl) {
    VoterCluster cluster = new VoterCluster();
    cluster.cut(envelope -> true);
    for (NodeId node : VoterCluster.ORDER) {
      Replica kept = journal(node, Given.lasting(Given.state(Given.primary()), ttl));
      cluster.start(node, kept, Given.voter(node).incarnation());
    }
    return cluster;
  }

  static Replica journal(NodeId node, Phase phase) {
    return journal(node, Given.state(phase));
  }

  private static Replica journal(NodeId node, DatabaseState state) {
    return new Replica(
        node,
        Optional.of(Given.voter(node).incarnation()),
        new Term(3),
        Optional.of(Given.W),
        Optional.of(
            new Entry(
                Given.REVISION,
                Given.revision(3, 16),
                new LedgerEvent.LeaderElected(Given.W),
                state,
                Given.WALL,
                Optional.empty(),
                Optional.empty())),
        Optional.empty(),
        true);
  }
}
