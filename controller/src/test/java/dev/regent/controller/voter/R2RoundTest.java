package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.StandbyHealth;
import dev.regent.protocol.Format;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("S2, R2, S1: which reports a leader requests, and what it concludes from them")
class R2RoundTest {
  private static final Duration BEAT = Given.ELECTION.beatInterval();
  private long sequence = 1;

  @Test
  @DisplayName(
      "S2: after the wait, every node is asked for a report under the revocation's revision")
  void everyNodeIsAskedForAReportAfterTheWait() {
    VoterCluster cluster = revoked();
    LeaderMemory.ReportRound round = cluster.of(Given.W).leaderMemory().round().orElseThrow();
    assertThat(round.revision()).isEqualTo(cluster.leading(Given.W).committed().revision());
    assertThat(requests(cluster))
        .containsOnly(
            new Message.ReportRequest(Given.ON_A, round.revision(), round.number()),
            new Message.ReportRequest(Given.ON_B, round.revision(), round.number()));
  }

  @Test
  @DisplayName(
      "S2: reports are requested as soon as the grants are free, not with the next heartbeat")
  void reportsAreRequestedAsSoonAsTheGrantsAreFree() {
    VoterCluster cluster = primary();
    cluster.cut(envelope -> envelope.message() instanceof Message.BeatReply);
    giveUp(cluster);
    cluster.deliver();
    assertThat(cluster.leading(Given.W).committed().state().phase())
        .isInstanceOf(Phase.Revoked.class);
    cluster.now = cluster.now.plus(Duration.ofMillis(1));
    VoterState voter = cluster.of(Given.B);
    Turn told = new Turn(voter, cluster.now, Given.WALL);
    VoterStep step =
        cluster.tell(
            Given.B,
            Given.W,
            new Message.BeatReply(
                cluster.leading(Given.W).term(),
                0,
                voter.replica().signature(),
                voter.replica().acceptedRevision(),
                told.slotReport(),
                Optional.empty(),
                Optional.of(Format.NEWEST)));
    assertThat(cluster.leading(Given.W).lastBeat()).isNotEqualTo(cluster.now);
    assertThat(VoterCluster.sent(step))
        .filteredOn(Message.ReportRequest.class::isInstance)
        .hasSize(2);
  }

  @Test
  @DisplayName("S2: a node that has not answered is asked again with each heartbeat, and only then")
  void aNodeThatHasNotAnsweredIsAskedAgain() {
    VoterCluster cluster = revoked();
    LeaderMemory.ReportRound round = cluster.of(Given.W).leaderMemory().round().orElseThrow();
    cluster.toAgents.clear();
    cluster.give(Given.W, new VoterInput.MembershipChanged(Map.of()));
    assertThat(requests(cluster)).isEmpty();
    report(cluster, answer(round.revision(), round.number()));
    cluster.toAgents.clear();
    cluster.run(BEAT);
    assertThat(requests(cluster))
        .containsOnly(new Message.ReportRequest(Given.ON_B, round.revision(), round.number()));
    report(cluster, answer(round.revision(), round.number() - 1));
    cluster.toAgents.clear();
    cluster.run(BEAT);
    assertThat(requests(cluster)).extracting(Message.ReportRequest::receiver).contains(Given.ON_A);
  }

  @Test
  @DisplayName("L5: only a node with an older Instruction gets a new one with each heartbeat")
  void aNodeWithAnOlderInstructionIsInstructedAgain() {
    VoterCluster cluster = primary();
    cluster.toAgents.clear();
    cluster.run(BEAT);
    assertThat(instructions(cluster)).extracting(Instruction::receiver).contains(Given.ON_A);
    Revision committed = cluster.leading(Given.W).committed().revision();
    reportTo(cluster, serving().sequence(++sequence).obeying(committed).build());
    reportTo(cluster, standby(Given.B).obeying(committed).build());
    cluster.toAgents.clear();
    cluster.run(BEAT);
    assertThat(instructions(cluster)).isEmpty();
  }

  @Test
  @DisplayName("R7: an up-to-date node gets its Instruction again four times per suspect time")
  void anUpToDateNodeIsInstructedAgainBeforeItMissesItsLeader() {
    VoterCluster cluster = primary();
    Entry committed = cluster.leading(Given.W).committed();
    Term term = cluster.leading(Given.W).term();
    long often = Given.LEASE.suspectTime().dividedBy(4).toMillis();
    NodeReport lately =
        standby(Given.B).hearing(term, often - 1).obeying(committed.revision()).build();
    assertThat(VoterCluster.sent(reportTo(cluster, lately))).isEmpty();
    NodeReport longAgo =
        standby(Given.B).hearing(term, often).obeying(committed.revision()).build();
    assertThat(VoterCluster.sent(reportTo(cluster, longAgo))).hasSize(1);
    NodeReport another =
        standby(Given.B).hearing(Term.ZERO, 0).obeying(committed.revision()).build();
    assertThat(VoterCluster.sent(reportTo(cluster, another))).hasSize(1);
    NodeReport older = standby(Given.B).hearing(term, 0).build();
    assertThat(VoterCluster.sent(reportTo(cluster, older))).hasSize(1);
  }

  @Test
  @DisplayName("S1: a standby's health is taken from the serving primary's own answer")
  void healthIsTakenFromThePrimary() {
    VoterCluster cluster = primary();
    assertThat(cluster.of(Given.W).leaderMemory().standbys()).isEmpty();
    reportTo(cluster, primaryReport());
    assertThat(cluster.of(Given.W).leaderMemory().health(Given.B).orElseThrow().missingSince())
        .isPresent();
    assertThat(cluster.of(Given.W).leaderMemory().health(Given.A)).isEmpty();
    reportTo(cluster, serving().sender(Given.B, 500).sequence(++sequence).build());
    assertThat(cluster.of(Given.W).leaderMemory().health(Given.B).orElseThrow().isConfirming())
        .isTrue();
  }

  @Test
  @DisplayName("S1: the report of a silent or different server does not mark a standby as lost")
  void anUnusableReportDoesNotMarkAStandbyAsLost() {
    VoterCluster cluster = primary();
    reportTo(cluster, serving().status(PostgresStatus.STARTING).sequence(++sequence).build());
    reportTo(cluster, serving().inconsistent().sequence(++sequence).build());
    reportTo(cluster, standby(Given.B).build());
    assertThat(cluster.of(Given.W).leaderMemory().standbys()).isEmpty();
    reportTo(cluster, serving().in(Given.next(Given.ON_A)).sequence(++sequence).build());
    assertThat(cluster.of(Given.W).leaderMemory().standbys()).isEmpty();
  }

  @Test
  @DisplayName("S1: a report that repeats a probe does not judge the standbys a second time")
  void aRepeatedProbeIsNotJudgedAgain() {
    VoterCluster cluster = primary();
    reportTo(cluster, behind(500).look(1).build());
    reportTo(cluster, behind(590).look(2).build());
    reportTo(cluster, behind(590).look(2).build());
    assertThat(health(cluster).isConfirming()).as("it moved, and nobody looked since").isTrue();
    reportTo(cluster, behind(590).look(3).build());
    assertThat(health(cluster).isConfirming()).as("it stands still at the next look").isFalse();
  }

  @Test
  @DisplayName("S1: each report counts as a probe if its release does not number probes")
  void withoutANumberEachReportCounts() {
    VoterCluster cluster = primary();
    reportTo(cluster, behind(500).build());
    reportTo(cluster, behind(590).build());
    reportTo(cluster, behind(590).build());
    assertThat(health(cluster).isConfirming()).isFalse();
  }

  @Test
  @DisplayName("S1, R2: a new leader judges standbys only by reports that arrive during its term")
  void anOldReportIsNotJudged() {
    VoterCluster cluster = primary();
    NodeReport known = serving().sender(Given.B, 500).sequence(++sequence).build();
    cluster.reports(known);
    cluster.tell(Given.W, Given.A, new Message.HandOver(cluster.leading(Given.W).term()));
    cluster.deliver();
    assertThat(cluster.leaders()).containsExactly(Given.A);
    cluster.run(Duration.ofMillis(1));
    cluster.tell(Given.A, Given.A, new Message.Report(known));
    assertThat(cluster.of(Given.A).leaderMemory().standbys()).isEmpty();
    NodeReport next = serving().sender(Given.B, 500).sequence(++sequence).build();
    cluster.tell(Given.A, Given.A, new Message.Report(next));
    assertThat(cluster.of(Given.A).leaderMemory().health(Given.B)).isPresent();
  }

  @Test
  @DisplayName("R7: a voter that answered no heartbeat for an election timeout is not a contact")
  void aStaleContactDoesNotCount() {
    VoterCluster cluster = primary();
    cluster.run(BEAT);
    cluster.deliver();
    var leading = cluster.leading(Given.W);
    MonotonicTime answered = leading.contact(Given.A).orElseThrow().beatSentAt();
    for (var late : List.of(Duration.ZERO, Duration.ofNanos(1))) {
      MonotonicTime now = answered.plus(Given.TIMEOUT).plus(late);
      Turn turn = new Turn(cluster.of(Given.W), now, Given.WALL);
      assertThat(RoleControl.view(turn, leading).contacts().contains(Given.A))
          .isEqualTo(late.isZero());
    }
  }

  @Test
  @DisplayName("R7: the leader notes when the primary's agent last heard it")
  void theLeaderNotesWhenThePrimaryLastHeardIt() {
    VoterCluster cluster = primary();
    Term term = cluster.leading(Given.W).term();
    cluster.run(Duration.ofMillis(50));
    reportTo(cluster, serving().hearing(term, 40).sequence(++sequence).build());
    assertThat(cluster.of(Given.W).leaderMemory().touchedAt())
        .contains(cluster.now.minus(Duration.ofMillis(40)));
  }

  @Test
  @DisplayName("R2: a commit that changes no phase leaves the time of the last change")
  void aCommitWithinAPhaseKeepsItsStartTime() {
    VoterCluster cluster = primary();
    LeaderMemory before = cluster.of(Given.W).leaderMemory();
    cluster.run(Duration.ofMillis(20));
    var entry = cluster.leading(Given.W).committed();
    for (LedgerEvent same :
        List.of(
            new LedgerEvent.LeaderElected(Given.W),
            new LedgerEvent.VoterReplaced(Given.voter(Given.B)))) {
      LeaderMemory after = before.committing(with(entry, same), cluster.now);
      assertThat(after.phaseSince()).isEqualTo(before.phaseSince());
      assertThat(after.committedAt()).isEqualTo(cluster.now);
    }
    LeaderMemory paused =
        before.committing(with(entry, new LedgerEvent.Paused("ann")), cluster.now);
    assertThat(paused.phaseSince()).isEqualTo(cluster.now);
    assertThat(paused.leadingSince()).isEqualTo(before.leadingSince());
  }

  private static Entry with(Entry entry, LedgerEvent event) {
    return new Entry(
        entry.revision(),
        entry.previous(),
        event,
        entry.state(),
        entry.at(),
        Optional.empty(),
        Optional.empty());
  }

  /** Node a is the primary with k = 0, and the leader w receives its reports. */
  private VoterCluster primary() {
    VoterCluster cluster = VoterCluster.formed();
    report(cluster, standby(Given.A));
    report(cluster, standby(Given.B));
    cluster.deliver();
    Phase.Granted granted = (Phase.Granted) cluster.leading(Given.W).committed().state().phase();
    report(
        cluster,
        serving()
            .sequence(++sequence)
            .lease(granted.token())
            .promoted(
                new NodeReport.Promoted(granted.token(), granted.timeline(), Given.lsn(500))));
    cluster.deliver();
    assertThat(cluster.leading(Given.W).committed().state().phase())
        .isInstanceOf(Phase.Primary.class);
    return cluster;
  }

  /** An operator has revoked the primary a, and its lease grants have expired. */
  private VoterCluster revoked() {
    VoterCluster cluster = primary();
    giveUp(cluster);
    cluster.toAgents.clear();
    cluster.deliver();
    cluster.run(BEAT);
    assertThat(cluster.leading(Given.W).committed().state().phase())
        .isInstanceOf(Phase.Revoked.class);
    assertThat(instructions(cluster)).anyMatch(sent -> sent.desired() instanceof Desired.Yield);
    return cluster;
  }

  private static void giveUp(VoterCluster cluster) {
    cluster.give(
        Given.W, new VoterInput.Asked(1, new Command.Failover(Optional.of(Given.B), true, "ann")));
  }

  private ReportBuilder standby(NodeId node) {
    return ReportBuilder.standby(node).hearing(new Term(1), 0).sequence(++sequence);
  }

  /** Returns an answer from a, which is stopped and therefore not a candidate. */
  private ReportBuilder answer(Revision revision, long number) {
    return standby(Given.A).status(PostgresStatus.STOPPED).cut(revision, number);
  }

  private ReportBuilder serving() {
    return ReportBuilder.primary(Given.A).at(Given.at(Given.TL3, 500)).hearing(new Term(1), 0);
  }

  /** Returns a report of the primary, which has written beyond what b has confirmed. */
  private ReportBuilder behind(long reached) {
    return serving()
        .at(Given.at(Given.TL3, reached + 10))
        .sender(Given.B, reached)
        .sequence(++sequence);
  }

  private static StandbyHealth health(VoterCluster cluster) {
    return cluster.of(Given.W).leaderMemory().health(Given.B).orElseThrow();
  }

  private NodeReport primaryReport() {
    return serving().sequence(++sequence).build();
  }

  private static void report(VoterCluster cluster, ReportBuilder report) {
    cluster.reports(report.build());
  }

  private static VoterStep reportTo(VoterCluster cluster, NodeReport report) {
    NodeId node = report.session().node();
    return cluster.tell(node, Given.W, new Message.Report(report));
  }

  private static List<Message.ReportRequest> requests(VoterCluster cluster) {
    return cluster.toAgents.stream()
        .filter(Message.ReportRequest.class::isInstance)
        .map(Message.ReportRequest.class::cast)
        .toList();
  }

  private static List<Instruction> instructions(VoterCluster cluster) {
    return cluster.toAgents.stream()
        .filter(Instruction.class::isInstance)
        .map(Instruction.class::cast)
        .toList();
  }
}
