package dev.regent.agent.engine.postgres.commits;

import static dev.regent.protocol.report.WarningCode.COMMITS_WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary says how long its commits have been waiting, and why (Q12). */
@Tag("process")
class CommitWatchTest {
  @Test
  void namesTheCauseOfEachWait() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.sync(new SyncRule(1, List.of(new NodeId("b"))));

      Nodes.execute(b, "SELECT pg_wal_replay_pause()");
      Future<?> commit = startWaiting(a, "remote_apply");
      awaitCause(a, "b has not replayed the last");
      assertThat(a.engine.commitWait().orElseThrow()).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
      Nodes.execute(b, "SELECT pg_wal_replay_resume()");
      awaitEnd(a, commit);

      // A stopped WAL sender stays connected, like one whose link is slow.
      String sender = a.query("SELECT pid FROM pg_stat_replication WHERE application_name = 'b'");
      Nodes.signal("STOP", sender);
      try {
        commit = startWaiting(a, "on");
        awaitCause(a, "b has not confirmed the last");
        b.cut();
      } finally {
        Nodes.signal("CONT", sender);
      }
      awaitCause(a, "too few synchronous standbys are connected");
      a.sync(SyncRule.NONE);
      awaitEnd(a, commit);
    }
  }

  private static Future<?> startWaiting(TestNode node, String level) {
    return Nodes.startWaiting(
        node,
        () -> {
          Nodes.execute(node, "SET synchronous_commit = " + level, "TRUNCATE rows");
          return true;
        });
  }

  private static void awaitCause(TestNode node, String cause) {
    node.await(_ -> node.warning(COMMITS_WAITING).contains(" s, because " + cause));
  }

  private static void awaitEnd(TestNode node, Future<?> commit) throws Exception {
    commit.get(TestNode.LIMIT.toSeconds(), TimeUnit.SECONDS);
    node.await(_ -> node.warning(COMMITS_WAITING).isEmpty());
    assertThat(node.engine.commitWait()).contains(Duration.ZERO);
  }
}
