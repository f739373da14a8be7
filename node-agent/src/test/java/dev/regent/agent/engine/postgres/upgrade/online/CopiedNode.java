package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.upgrade.OnlineProgress;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One real primary in an online upgrade, without a daemon. */
public final class CopiedNode implements AutoCloseable {
  public final TestNode node;
  final CopyServer copy;
  private final TestCluster cluster;
  private final Upgrade upgrade;

  /** The copy's server ends with the thread that has started it. */
  private final ExecutorService worker = Executors.newSingleThreadExecutor();

  public CopiedNode(int from, int to) throws Exception {
    assumeThat(List.of(from, to)).allMatch(major -> Programs.areIn(Programs.of(major)));
    cluster = new TestCluster(Programs.of(from), "logical", List.of("a"));
    node = cluster.get(0);
    node.becomeFirstPrimary();
    var systemId = node.engine.onlineUpgrade().prepare(to, Programs.of(to), Optional.empty());
    upgrade =
        new Upgrade(
            node.next(),
            new UpgradePlan(from, to, systemId),
            node.view().systemId().orElseThrow(),
            node.id,
            Upgrade.Stage.REPLICATING,
            node.next(),
            Optional.of(OnlineProgress.NONE));
    ServerContext live = node.engine.server();
    copy = CopyServer.of(live, OnlinePlan.read(live.layout()).orElseThrow(), to);
  }

  /** Makes the copy, and waits until it follows. */
  public void replicate() throws Exception {
    assertThat(
            worker
                .submit(() ->
                    copy.live()
                        .waits()
                        .until(this::follows, Duration.ofMillis(100), Duration.ofMinutes(30)))
                .get())
        .isTrue();
  }

  private boolean follows() throws JobFailed, IOException {
    try {
      return node.engine
          .onlineUpgrade()
          .maintain(upgrade.in(Upgrade.Stage.SYNCHRONIZING, upgrade.since()));
    } catch (JobFailed failed) {
      if (String.valueOf(failed.getMessage()).startsWith("the copy does not apply")) {
        return false;
      }
      throw failed;
    }
  }

  public String obstacles() throws JobFailed, IOException {
    return String.join("\n", node.engine.onlineUpgrade().prepareSwitch(upgrade));
  }

  /** Runs statements as a client of the live server. */
  void onLive(String sql) throws SQLException {
    try (Connection client = node.client()) {
      client.createStatement().execute(sql);
    }
  }

  public void onCopy(String sql) throws JobFailed {
    try (SqlSession session = new Databases(copy.server()).openWithoutTriggers("postgres")) {
      session.run("SET search_path = public; DO ?", Sql.of("BEGIN EXECUTE ?; END", sql).text());
    }
  }

  @Override
  public void close() throws IOException {
    copy.directory().kill();
    worker.shutdown();
    cluster.close();
  }
}
