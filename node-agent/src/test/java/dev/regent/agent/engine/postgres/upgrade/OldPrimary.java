package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** One real primary that is checked and upgraded in place, without a daemon. */
final class OldPrimary implements AutoCloseable {
  static final int FROM = Integer.getInteger("regent.from", 13);
  static final int TO = Integer.getInteger("regent.to", 17);

  final TestNode node;
  final RealisticDatabase database;
  private final TestCluster cluster;

  OldPrimary() throws Exception {
    assumeThat(List.of(FROM, TO)).allMatch(major -> Programs.areIn(Programs.of(major)));
    cluster = new TestCluster(Programs.of(FROM), "logical", List.of("a"));
    node = cluster.get(0);
    node.becomeFirstPrimary();
    database = RealisticDatabase.on(node);
  }

  ServerContext server() {
    return node.engine.server();
  }

  UpgradeSurvey check(boolean rehearses) throws JobFailed, IOException {
    return UpgradeSurvey.of(server(), Programs.of(TO), TO, rehearses);
  }

  /** Runs the jobs that the ledger would ask for. */
  void upgrade() throws JobFailed, IOException {
    var systemId = node.engine.upgrade().prepare(TO, Programs.of(TO), Optional.empty());
    Upgrade upgrade =
        new Upgrade(
            node.next(),
            new UpgradePlan(FROM, TO, systemId),
            node.view().systemId().orElseThrow(),
            node.id,
            Upgrade.Stage.SWITCHING,
            node.next(),
            Optional.empty());
    int timeline = Integer.parseInt(node.view().flushed().timeline().toString());
    node.must(new Job.UpgradeStep(Job.UpgradeStep.Kind.INVENTORY, upgrade));
    assertThat(FastShutdown.stop(server(), TestNode.LIMIT)).isTrue();
    node.must(new Job.UpgradeStep(Job.UpgradeStep.Kind.CONVERT, upgrade));
    node.must(new Job.UpgradeStep(Job.UpgradeStep.Kind.LINK, upgrade));
    node.must(new Job.UpgradeStep(Job.UpgradeStep.Kind.SWITCH, upgrade));
    serve(node, timeline + 1);
  }

  static void serve(TestNode node, int timeline) {
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
