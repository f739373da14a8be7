package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.SyncPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R3: a switchover does not wait for the target's next heartbeat")
class R3HurryTest {
  private long sequence = 1;

  @Test
  @DisplayName("R3: the target is asked for a report as soon as the old primary has stopped")
  void theTargetIsAskedAtOnce() {
    VoterCluster cluster = switching();
    Phase.SwitchingOver switching = (Phase.SwitchingOver) phase(cluster);
    Token token = switching.token();
    assertThat(asked(reportTo(cluster, serving(token)))).as("it serves").isEmpty();
    assertThat(asked(reportTo(cluster, serving(Given.T1).stopped(Given.T1, 600))))
        .as("another reign's stop")
        .isEmpty();
    ReportBuilder stopped = serving(token).stopped(token, 600);
    List<Message.ReportRequest> asked = asked(reportTo(cluster, stopped));
    assertThat(asked).hasSize(1);
    assertThat(asked.getFirst().receiver()).isEqualTo(Given.ON_B);
    assertThat(asked.getFirst().revision())
        .isEqualTo(cluster.leading(Given.W).committed().revision());
    assertThat(asked(reportTo(cluster, stopped))).as("the same report again").isEmpty();
    cluster.run(Duration.ofMillis(1));
    assertThat(asked(reportTo(cluster, standby(Given.B)))).as("its own report").isEmpty();
  }

  private static Phase phase(VoterCluster cluster) {
    return cluster.leading(Given.W).committed().state().phase();
  }

  private static List<Message.ReportRequest> asked(VoterStep step) {
    return VoterCluster.sent(step).stream()
        .filter(Message.ReportRequest.class::isInstance)
        .map(Message.ReportRequest.class::cast)
        .toList();
  }

  /** Begins a switchover from a to its synchronous standby b. */
  private VoterCluster switching() {
    VoterCluster cluster = VoterCluster.formed();
    reportTo(cluster, standby(Given.A));
    reportTo(cluster, standby(Given.B));
    cluster.deliver();
    Phase.Granted granted = (Phase.Granted) phase(cluster);
    Token token = granted.token();
    reportTo(
        cluster,
        serving(token)
            .promoted(new NodeReport.Promoted(token, granted.timeline(), Given.lsn(500))));
    cluster.deliver();
    reportTo(cluster, serving(token).sender(Given.B, 500));
    reportTo(cluster, follower());
    cluster.deliver();
    SyncPlan plan = cluster.leading(Given.W).committed().state().plan().orElseThrow();
    var inForce = new NodeReport.Sync(plan.plannedAt(), plan.rule(), Given.lsn(500));
    reportTo(cluster, serving(token).sender(Given.B, 500).inForce(inForce));
    reportTo(cluster, follower());
    cluster.deliver();
    assertThat(cluster.leading(Given.W).committed().state().sync())
        .isEqualTo(new SyncSet(List.of(Given.B), 1));
    var switchover = new Command.Switchover(Optional.of(Given.B), false, "ann");
    cluster.give(Given.W, new VoterInput.Asked(1, switchover));
    cluster.deliver();
    return cluster;
  }

  private ReportBuilder follower() {
    return standby(Given.B).at(Given.at(Given.TL3, 500));
  }

  private ReportBuilder standby(NodeId node) {
    return ReportBuilder.standby(node).hearing(new Term(1), 0).sequence(++sequence);
  }

  private ReportBuilder serving(Token token) {
    return ReportBuilder.primary(Given.A)
        .at(Given.at(Given.TL3, 500))
        .lease(token)
        .look(++sequence)
        .hearing(new Term(1), 0)
        .sequence(sequence);
  }

  private static VoterStep reportTo(VoterCluster cluster, ReportBuilder report) {
    NodeReport built = report.build();
    return cluster.tell(built.session().node(), Given.W, new Message.Report(built));
  }
}
