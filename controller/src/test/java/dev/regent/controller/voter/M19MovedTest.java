package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M19: a cluster that moved to other addresses records them in its ledger")
class M19MovedTest {
  private final VoterCluster cluster = VoterCluster.formed();
  private final List<Member> before = VoterCluster.setup(Given.W).members();
  private final List<Member> after = before.stream().map(M19MovedTest::moved).toList();

  @BeforeEach
  void recordTheMembers() {
    List<Member> ranked = before.stream().map(member -> member.withPriority(7)).toList();
    cluster.change(
        Given.W, turn -> Proposals.propose(turn, new LedgerEvent.MembersRecorded(ranked)));
    cluster.run(Duration.ofSeconds(20));
  }

  @Test
  void theNodesUseTheirFilesUntilTheLedgerHasTheNewAddresses() {
    VoterCluster.ORDER.forEach(node -> restart(node, after));
    assertThat(cluster.of(Given.A).setup().members()).allMatch(M19MovedTest::isMoved);

    cluster.run(Duration.ofSeconds(20));

    assertThat(VoterCluster.ORDER)
        .noneMatch(node ->
            cluster.of(node).setup().hasMoved(cluster.of(node).replica().state().orElseThrow()));
    assertThat(cluster.of(Given.B).replica().state().orElseThrow().members().orElseThrow())
        .containsExactlyInAnyOrderElementsOf(
            after.stream().map(member -> member.withPriority(7)).toList());
  }

  @Test
  void aFileThatIsOutOfDateAboutAnotherNodeChangesNothing() {
    restart(
        Given.W,
        before.stream().map(one -> one.node().equals(Given.B) ? moved(one) : one).toList());
    cluster.run(Duration.ofSeconds(20));

    assertThat(cluster.of(Given.W).setup().members()).noneMatch(M19MovedTest::isMoved);
  }

  private void restart(NodeId node, List<Member> configured) {
    VoterSetup old = VoterCluster.setup(node);
    var file =
        new VoterSetup(
            node,
            old.database(),
            old.lease(),
            old.election(),
            old.order(),
            old.settingsHash(),
            old.machine(),
            configured,
            Optional.empty());
    cluster.voters.put(node, VoterRules.initial(file, cluster.of(node).replica(), cluster.now));
    cluster.give(
        node, new VoterInput.Recovered(new Incarnation(1), Optional.empty(), AcknowledgedWal.NONE));
  }

  private static boolean isMoved(Member member) {
    return member.cluster().host().startsWith("new-");
  }

  private static Member moved(Member member) {
    String host = "new-" + member.node();
    return new Member(
        member.node(),
        new Endpoint(host, 7470),
        new Endpoint(host, 7480),
        member.copy().map(copy -> new Member.Copy(new Endpoint(host, 5432), copy.priority())),
        member.votes(),
        member.leaving(),
        member.tags(),
        member.task(),
        member.zone());
  }
}
