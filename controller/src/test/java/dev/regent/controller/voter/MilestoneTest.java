package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The milestones that a leader logs when the primary changes")
class MilestoneTest {
  private static final Duration TTL = Given.LEASE.ttl();

  @Test
  void aFailoverIsRecordedStepByStep() {
    VoterCluster cluster = new VoterCluster();
    for (NodeId node : VoterCluster.ORDER) {
      cluster.start(
          node, V3OpinionTest.journal(node, Given.primary()), Given.voter(node).incarnation());
    }
    cluster.run(Given.TIMEOUT.multipliedBy(3));
    cluster.steps.clear();

    cluster.reports(ReportBuilder.standby(Given.B).build());
    cluster.reports(ReportBuilder.primary(Given.A).status(PostgresStatus.STOPPED).build());
    cluster.deliver();

    assertThat(reached(cluster)).containsExactly(Milestone.SUSPECTED, Milestone.REVOKED);
    cluster.run(TTL);
    assertThat(reached(cluster))
        .containsExactly(Milestone.SUSPECTED, Milestone.REVOKED, Milestone.SLOTS_FREE);
    assertThat(about(cluster)).as("all of the revocation").hasSize(1);
  }

  @Test
  void aFirstGrantIsRecordedWhenItIsCommitted() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.reports(ReportBuilder.standby(Given.A).build());
    cluster.reports(ReportBuilder.standby(Given.B).build());
    assertThat(reached(cluster)).isEmpty();

    cluster.run(Duration.ofMillis(1));

    assertThat(reached(cluster)).containsExactly(Milestone.GRANTED);
  }

  private static List<Milestone> reached(VoterCluster cluster) {
    return effects(cluster).stream().map(Effect.Reached::milestone).toList();
  }

  private static List<String> about(VoterCluster cluster) {
    return effects(cluster).stream().map(one -> one.about().toString()).distinct().toList();
  }

  private static List<Effect.Reached> effects(VoterCluster cluster) {
    return cluster.steps.stream()
        .flatMap(step -> step.effects().stream())
        .filter(Effect.Reached.class::isInstance)
        .map(Effect.Reached.class::cast)
        .toList();
  }
}
