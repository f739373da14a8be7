package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName(
    "L8, R7: voters support a live leader, unless it lacks a majority or transfers the leadership")
class L8ShieldTest {
  private static final Term HIGHER = new Term(40);
  private static final Duration REST = Given.TIMEOUT.multipliedBy(3);

  @Test
  @DisplayName("L8: a voter that heard its leader refuses Prepare and keeps its promise")
  void aLivingLeaderIsShielded() {
    VoterCluster cluster = VoterCluster.formed();
    Term before = cluster.of(Given.A).replica().promised();
    VoterStep step = cluster.tell(Given.B, Given.A, new Message.Prepare(HIGHER, false));
    assertThat(VoterCluster.sent(step))
        .containsExactly(new Message.PrepareRefused(HIGHER, before, true));
    assertThat(step.persist()).isEmpty();
    assertThat(cluster.of(Given.A).replica().promised()).isEqualTo(before);
  }

  @Test
  @DisplayName("L8: a voter promises after an election timeout without its leader")
  void aVoterPromisesAfterTheElectionTimeout() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    cluster.now = cluster.now.plus(Given.TIMEOUT);
    VoterStep step = cluster.tell(Given.B, Given.A, new Message.Prepare(HIGHER, false));
    assertThat(VoterCluster.sent(step)).anyMatch(Message.Promise.class::isInstance);
  }

  @Test
  @DisplayName("L8: a pre-vote persists nothing, so an isolated voter does not raise the term")
  void aCutOffVoterRaisesNoTerm() {
    VoterCluster cluster = VoterCluster.formed();
    Term before = cluster.of(Given.B).replica().promised();
    cluster.isolate(Given.B);
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.of(Given.B).replica().promised()).isEqualTo(before);
    cluster.cut(envelope -> false);
    cluster.run(Duration.ofSeconds(2));
    assertThat(cluster.leaders()).containsExactly(Given.W);
  }

  @Test
  @DisplayName("L8: a voter that hears from its leader refuses a pre-vote and persists nothing")
  void aShieldedVoterWouldNotPromise() {
    VoterCluster cluster = VoterCluster.formed();
    VoterStep step =
        cluster.tell(
            Given.B,
            Given.A,
            new Message.PreVote(HIGHER, cluster.of(Given.B).replica().acceptedRevision()));
    assertThat(step.persist()).isEmpty();
    assertThat(((Message.PreVoteReply) VoterCluster.sent(step).getFirst()).granted()).isFalse();
  }

  @Test
  @DisplayName("L8: a leader without a majority for one election timeout steps down (trace 28)")
  void aLeaderWithoutAMajorityStops() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.isolate(Given.W);
    cluster.run(Given.TIMEOUT.plus(Given.ELECTION.beatInterval().multipliedBy(2)));
    assertThat(cluster.of(Given.W).isLeading()).isFalse();
  }

  @Test
  @DisplayName(
      "L8: a leader that is blocked on its own disk for an election timeout steps down (trace 28)")
  void aBlockedLeaderStops() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.give(Given.W, new VoterInput.PersistTook(Given.TIMEOUT.minusMillis(1)));
    assertThat(cluster.leaders()).containsExactly(Given.W);
    cluster.give(Given.W, new VoterInput.PersistTook(Given.TIMEOUT));
    assertThat(cluster.leaders()).isEmpty();
  }

  @Test
  @DisplayName(
      "L8: a leader whose Accepts are lost steps down, though heartbeats are answered (trace 28)")
  void aLeaderThatCannotCommitStops() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        envelope.message() instanceof Message.Accept && envelope.from().equals(Given.W));
    Revision proposed = propose(cluster);
    cluster.run(Given.TIMEOUT.plus(Given.ELECTION.beatInterval().multipliedBy(2)));
    assertThat(cluster.of(Given.W).isLeading()).isFalse();
    cluster.run(Given.TIMEOUT.multipliedBy(2));
    assertThat(cluster.leaders()).containsExactly(Given.A);
    assertThat(cluster.leading(Given.A).committed().revision().isAbove(proposed)).isTrue();
  }

  @Test
  @DisplayName(
      "L8: a leader whose followers cannot persist steps down and blocks no election (trace 28)")
  void aLeaderWithoutAcksStops() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        envelope.message() instanceof Message.Accepted && !envelope.from().equals(Given.W));
    propose(cluster);
    cluster.now = cluster.now.plus(Given.TIMEOUT);
    assertThat(
            VoterCluster.sent(
                cluster.tell(Given.B, Given.W, new Message.PreVote(HIGHER, Revision.NONE))))
        .anyMatch(sent -> sent instanceof Message.PreVoteReply reply && reply.granted());
    cluster.give(Given.W, new VoterInput.Wake());
    assertThat(cluster.of(Given.W).isLeading()).isFalse();
  }

  @Test
  @DisplayName("L8: a leader refuses pre-votes for one election timeout without a majority's acks")
  void aStuckLeaderShieldsItselfNoMore() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        envelope.message() instanceof Message.Accepted && !envelope.from().equals(Given.W));
    propose(cluster);
    cluster.run(Given.TIMEOUT.minusMillis(1));
    cluster.now =
        cluster.leading(Given.W).pending().orElseThrow().since().plus(Given.TIMEOUT.minusNanos(1));
    assertThat(grants(cluster, Given.W)).isFalse();
    cluster.now = cluster.now.plus(Duration.ofNanos(1));
    assertThat(grants(cluster, Given.W)).isTrue();
  }

  @Test
  @DisplayName("L8: a follower supports its leader for one election timeout after it last heard it")
  void theShieldEndsWithTheTimeout() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.now = heardAt(cluster).plus(Given.TIMEOUT.minusNanos(1));
    assertThat(grants(cluster, Given.A)).isFalse();
    cluster.now = cluster.now.plus(Duration.ofNanos(1));
    assertThat(grants(cluster, Given.A)).isTrue();
  }

  @Test
  @DisplayName("L8: an Accept counts as contact with the leader, even if it is repeated")
  void anAcceptIsASignOfLife() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.run(Duration.ofSeconds(1));
    cluster.cut(envelope -> true);
    propose(cluster);
    Message accept = new Message.Accept(cluster.leading(Given.W).pending().orElseThrow().entry());
    for (int times = 1; times <= 2; times++) {
      cluster.now = cluster.now.plus(Duration.ofMillis(1));
      cluster.tell(Given.W, Given.A, accept);
      assertThat(heardAt(cluster)).isEqualTo(cluster.now);
    }
  }

  private static MonotonicTime heardAt(VoterCluster cluster) {
    return ((Leadership.Following) cluster.of(Given.A).leadership()).heardAt();
  }

  private static boolean grants(VoterCluster cluster, NodeId voter) {
    VoterStep asked = cluster.tell(Given.B, voter, new Message.PreVote(HIGHER, Revision.NONE));
    return VoterCluster.sent(asked).stream()
        .anyMatch(sent -> sent instanceof Message.PreVoteReply reply && reply.granted());
  }

  @Test
  @DisplayName("L8: a leader stays while slow disks acknowledge within the election timeout")
  void slowDisksKeepTheLead() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        envelope.message() instanceof Message.Accepted && !envelope.from().equals(Given.W));
    Revision proposed = propose(cluster);
    cluster.run(Given.TIMEOUT.minus(Given.ELECTION.beatInterval().multipliedBy(2)));
    assertThat(cluster.leading(Given.W).pending()).isPresent();
    cluster.steps.clear();
    cluster.cut(envelope -> false);
    cluster.run(Given.ELECTION.beatInterval().multipliedBy(2));
    assertThat(notes(cluster))
        .anyMatch(note -> note.startsWith("committed revision=" + proposed))
        .noneMatch(note -> note.startsWith("stopped leading"));
  }

  private static List<String> notes(VoterCluster cluster) {
    return cluster.steps.stream()
        .flatMap(step -> step.effects().stream())
        .filter(Effect.Note.class::isInstance)
        .map(effect -> ((Effect.Note) effect).text())
        .toList();
  }

  /** Both data nodes report, so the leader proposes the first grant. */
  private static Revision propose(VoterCluster cluster) {
    report(cluster);
    return cluster.leading(Given.W).pending().orElseThrow().entry().revision();
  }

  private static void report(VoterCluster cluster) {
    cluster.reports(ReportBuilder.standby(Given.A).build());
    cluster.reports(ReportBuilder.standby(Given.B).build());
    cluster.deliver();
  }

  @Test
  @DisplayName("R7: the chosen successor becomes a candidate at once, and its Prepare overrides L8")
  void aHandOverOverridesTheShield() {
    VoterCluster cluster = VoterCluster.formed();
    Term led = cluster.leading(Given.W).term();
    VoterStep asked = cluster.tell(Given.W, Given.A, new Message.HandOver(led));
    assertThat(VoterCluster.sent(asked)).contains(new Message.Prepare(led.next(), true));
    cluster.deliver();
    assertThat(cluster.leaders()).containsExactly(Given.A);
  }

  @Test
  @DisplayName("R7: a leadership transfer from another term is ignored")
  void aStaleHandOverIsIgnored() {
    VoterCluster cluster = VoterCluster.formed();
    VoterStep asked = cluster.tell(Given.W, Given.A, new Message.HandOver(HIGHER));
    assertThat(VoterCluster.sent(asked)).isEmpty();
  }

  @Test
  @DisplayName("R7: a leader steps down before a transfer, and rests for three election timeouts")
  void aLeaderStopsBeforeItHandsOver() {
    VoterCluster cluster = handedOver();
    cluster.cut(envelope -> true);
    assertThat(asksWithin(cluster, REST.minusMillis(2))).isFalse();
    assertThat(asksWithin(cluster, Given.TIMEOUT)).isTrue();
  }

  @Test
  @DisplayName(
      "R7: neither the new leader's Prepare nor its heartbeats shorten the old leader's rest")
  void theNewLeaderDoesNotEndTheRest() {
    VoterCluster cluster = handedOver();
    cluster.run(Duration.ofMillis(500));
    assertThat(cluster.leaders()).containsExactly(Given.A);
    assertThat(cluster.of(Given.W).leader()).contains(Given.A);
    cluster.cut(envelope -> true);
    assertThat(asksWithin(cluster, REST.minusMillis(502))).isFalse();
    assertThat(asksWithin(cluster, Given.TIMEOUT)).isTrue();
  }

  @Test
  @DisplayName("R7: the leadership is not transferred back during the old leader's rest (trace 27)")
  void theLeadIsNotHandedBack() {
    VoterCluster cluster = handedOver();
    cluster.run(Duration.ofMillis(500));
    Message.HandOver back = new Message.HandOver(cluster.leading(Given.A).term());
    assertThat(VoterCluster.sent(cluster.tell(Given.A, Given.W, back))).isEmpty();
    cluster.now = cluster.now.plus(REST);
    assertThat(VoterCluster.sent(cluster.tell(Given.A, Given.W, back)))
        .anyMatch(Message.Prepare.class::isInstance);
  }

  /**
   * Node w granted a the primary role, lost contact with a's agent, and has just handed the lead to
   * a's voter.
   */
  private static VoterCluster handedOver() {
    VoterCluster cluster = VoterCluster.formed();
    report(cluster);
    for (int millis = 0; millis < 1_000 && cluster.of(Given.W).isLeading(); millis++) {
      cluster.run(Duration.ofMillis(1));
    }
    assertThat(notes(cluster)).contains("Transferring the coordinator role to a");
    return cluster;
  }

  private static boolean asksWithin(VoterCluster cluster, Duration time) {
    cluster.steps.clear();
    cluster.run(time);
    return cluster.steps.stream()
        .filter(step -> step.next().setup().self().equals(Given.W))
        .flatMap(step -> VoterCluster.sent(step).stream())
        .anyMatch(sent -> sent instanceof Message.PreVote || sent instanceof Message.Prepare);
  }
}
