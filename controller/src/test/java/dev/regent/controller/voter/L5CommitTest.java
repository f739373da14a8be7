package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L5: nothing is done before the event that authorizes it is committed")
class L5CommitTest {
  private static final Duration BEAT = Given.ELECTION.beatInterval();

  @Test
  @DisplayName("L5: a grant appears in an Instruction only after it is committed")
  void onlyACommittedGrantIsInstructed() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    report(cluster);
    assertThat(cluster.leading(Given.W).pending().orElseThrow().entry().event())
        .isInstanceOf(LedgerEvent.PrimaryGranted.class);
    Revision pending = cluster.leading(Given.W).pending().orElseThrow().entry().revision();
    cluster.run(Duration.ofMillis(500));
    assertThat(instructions(cluster)).allMatch(sent -> pending.isAbove(sent.revision()));
    cluster.cut(envelope -> false);
    cluster.run(Duration.ofSeconds(1));
    assertThat(instructions(cluster))
        .anyMatch(sent ->
            sent.revision().equals(pending)
                && sent.desired() instanceof Desired.Lead
                && sent.receiver().equals(Given.ON_A));
  }

  @Test
  @DisplayName("L5: a leader sends no Instruction before the first commit of its term")
  void aNewLeaderInstructsNobodyBeforeItsFirstCommit() {
    VoterCluster cluster = VoterCluster.formed();
    report(cluster);
    cluster.toAgents.clear();
    cluster.isolate(Given.W);
    cluster.cut(envelope ->
        envelope.from().equals(Given.W)
            || envelope.to().equals(Given.W)
            || (envelope.message() instanceof Message.Accepted
                && !envelope.from().equals(envelope.to())));
    cluster.run(Duration.ofSeconds(3));
    var term = cluster.of(Given.A).replica().acceptedRevision().term();
    assertThat(term.number()).isGreaterThan(1);
    assertThat(instructions(cluster)).noneMatch(sent -> sent.term().equals(term));
  }

  @Test
  @DisplayName("L3: nothing is proposed while another proposal is pending")
  void onlyOneEventIsProposedAtATime() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    report(cluster);
    var pending = cluster.leading(Given.W).pending();
    report(cluster);
    assertThat(cluster.leading(Given.W).pending()).isEqualTo(pending);
    assertThat(pending.orElseThrow().entry().at()).as("when it was proposed").isEqualTo(Given.WALL);
  }

  @Test
  @DisplayName("L6: the last Accept is resent until every voter has acknowledged it")
  void theLastAcceptIsSentAgain() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> envelope.to().equals(Given.B));
    cluster.restart(Given.W);
    cluster.run(Duration.ofSeconds(3));
    Revision committed = cluster.leading(cluster.leaders().getFirst()).committed().revision();
    assertThat(committed.isAbove(cluster.of(Given.B).replica().acceptedRevision())).isTrue();
    cluster.cut(envelope -> false);
    cluster.run(Duration.ofMillis(500));
    assertThat(cluster.of(Given.B).replica().acceptedRevision()).isEqualTo(committed);
  }

  @Test
  @DisplayName("L6: a voter that lacks the last entry is sent it with each heartbeat")
  void aLaggingVoterIsSentTheLastEntryAgain() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.run(BEAT);
    cluster.cut(envelope -> isAccept(envelope, Given.B));
    report(cluster);
    cluster.run(BEAT.multipliedBy(2));
    Revision committed = cluster.leading(Given.W).committed().revision();
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
    assertThat(committed.isAbove(cluster.of(Given.B).replica().acceptedRevision())).isTrue();
    cluster.cut(envelope -> false);
    cluster.run(BEAT);
    assertThat(cluster.of(Given.B).replica().acceptedRevision()).isEqualTo(committed);
  }

  @Test
  @DisplayName("L6: a pending proposal is not resent to a voter that has acknowledged it")
  void aProposalIsNotResentToAVoterThatAcknowledgedIt() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        isAccept(envelope, Given.B)
            || (envelope.from().equals(Given.W) && envelope.message() instanceof Message.Accepted));
    report(cluster);
    cluster.run(BEAT.multipliedBy(2));
    Leadership.Leading leading = cluster.leading(Given.W);
    Entry pending = leading.pending().orElseThrow().entry();
    cluster.now = leading.lastBeat().plus(BEAT);
    VoterStep beat = cluster.give(Given.W, new VoterInput.Wake());
    assertThat(beat.effects())
        .contains(new Effect.Send(Given.B, new Message.Accept(pending)))
        .doesNotContain(new Effect.Send(Given.A, new Message.Accept(pending)));
  }

  @Test
  @DisplayName("L6: a proposal is resent only when its acknowledgments have had time to arrive")
  void aProposalIsNotResentByTheHeartbeatRightAfterIt() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.now = cluster.leading(Given.W).lastBeat().plus(BEAT).minus(Duration.ofMillis(1));
    report(cluster);
    var accept = new Message.Accept(cluster.leading(Given.W).pending().orElseThrow().entry());

    cluster.now = cluster.now.plus(Duration.ofMillis(1));
    assertThat(VoterCluster.sent(cluster.give(Given.W, new VoterInput.Wake())))
        .hasAtLeastOneElementOfType(Message.Beat.class)
        .doesNotContain(accept);

    cluster.now = cluster.now.plus(BEAT);
    assertThat(VoterCluster.sent(cluster.give(Given.W, new VoterInput.Wake()))).contains(accept);
  }

  @Test
  @DisplayName("L5: a commit is sent at once, as an Instruction, to every node that has reported")
  void aCommitIsInstructedAtOnce() {
    VoterCluster cluster = VoterCluster.formed();
    report(cluster);
    Revision pending = cluster.leading(Given.W).pending().orElseThrow().entry().revision();
    cluster.toAgents.clear();
    cluster.deliver();
    assertThat(instructions(cluster))
        .filteredOn(sent -> sent.revision().equals(pending))
        .extracting(Instruction::receiver)
        .containsExactlyInAnyOrder(Given.ON_A, Given.ON_B);
  }

  private static boolean isAccept(Envelope envelope, NodeId to) {
    return envelope.message() instanceof Message.Accept && envelope.to().equals(to);
  }

  private static List<Instruction> instructions(VoterCluster cluster) {
    return cluster.toAgents.stream()
        .filter(Instruction.class::isInstance)
        .map(message -> (Instruction) message)
        .toList();
  }

  private static void report(VoterCluster cluster) {
    long sequence = cluster.steps.size();
    Term heard = cluster.leading(Given.W).term();
    for (NodeId node : List.of(Given.A, Given.B)) {
      cluster.reports(ReportBuilder.standby(node).hearing(heard, 0).sequence(sequence).build());
    }
  }
}
