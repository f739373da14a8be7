package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Genesis;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L3, L4, L6, L8: the log says what a voter did, and why")
class L3LogTest {
  @Test
  @DisplayName("L3, L6: the log shows the formation, the new leader and each commit")
  void logsTheFormationTheLeadAndEachCommit() {
    VoterCluster cluster = VoterCluster.formed();
    String formation = cluster.of(Given.A).replica().state().orElseThrow().formation().toString();
    for (NodeId node : VoterCluster.ORDER) {
      assertThat(notes(cluster, node)).contains("formed formation=" + formation);
    }
    String term = cluster.leading(Given.W).term().toString();
    assertThat(notes(cluster, Given.W))
        .anyMatch(note -> note.startsWith("leading term=" + term + " from revision="))
        .anyMatch(note -> note.startsWith("committed revision="));
  }

  @Test
  @DisplayName("L4: the log shows that a higher term ended the leadership")
  void logsThatAHigherTermEndedTheLead() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.tell(Given.A, Given.W, new Message.AcceptRefused(Revision.NONE, new Term(40)));
    assertThat(notes(cluster, Given.W)).contains("stopped leading: met term " + new Term(40));
  }

  @Test
  @DisplayName(
      "L8: the log shows that missing acknowledgments ended the leadership, and for which entry")
  void logsThatMissingAcknowledgmentsEndedTheLead() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope ->
        envelope.message() instanceof Message.Accepted && !envelope.from().equals(Given.W));
    cluster.reports(ReportBuilder.standby(Given.A).build());
    cluster.reports(ReportBuilder.standby(Given.B).build());
    Revision waits = cluster.leading(Given.W).pending().orElseThrow().entry().revision();
    cluster.run(Given.TIMEOUT.plus(Given.ELECTION.beatInterval()));
    assertThat(notes(cluster, Given.W))
        .contains(
            "stopped leading: no majority acked revision="
                + waits
                + " for "
                + DurationFormat.of(Given.TIMEOUT));
  }

  @Test
  @DisplayName("L6: the log shows that a new journal was admitted, and at which entry")
  void logsTheAdmissionOfANewJournal() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.start(Given.B, Replica.blank(Given.B), Given.successor(Given.B).incarnation());
    cluster.run(Duration.ofSeconds(10));
    assertThat(notes(cluster, Given.B))
        .anyMatch(note -> note.startsWith("admitted as a voter at "));
  }

  @Test
  @DisplayName("L6: the log shows a refused genesis with both formations")
  void logsARefusedGenesisWithBothFormations() {
    VoterCluster cluster = VoterCluster.blank();
    cluster.cut(envelope -> true);
    var vector = List.of(Given.voter(Given.W), Given.voter(Given.A), Given.voter(Given.B));
    var other = List.of(Given.voter(Given.W), Given.voter(Given.A), Given.successor(Given.B));
    cluster.tell(Given.W, Given.A, new Message.ConfirmVector(1, vector));
    var theirs = Genesis.of(other, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    var ours = Genesis.of(vector, "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    cluster.tell(Given.W, Given.A, new Message.Form(1, theirs));
    assertThat(notes(cluster, Given.A))
        .contains(
            "a genesis does not match the vector confirmed here: theirs=%s ours=%s"
                .formatted(theirs.state().formation(), ours.state().formation()));
  }

  private static List<String> notes(VoterCluster cluster, NodeId node) {
    return cluster.steps.stream()
        .filter(step -> step.next().setup().self().equals(node))
        .flatMap(step -> step.effects().stream())
        .filter(Effect.Note.class::isInstance)
        .map(effect -> ((Effect.Note) effect).text())
        .toList();
  }
}
