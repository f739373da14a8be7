package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

@Tag("process")
@DisplayName("S7: only the WAL receiver of a node's data directory confirms commits in its name")
class S7NamesTest {
  private static final String WAL_STREAM = "FROM pg_stat_replication WHERE state = 'streaming'";

  @Test
  void aBaseBackupConfirmsNoCommit() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.sync(new SyncRule(1, List.of(b.id)));
      Path large = a.settings.dataDirectory().resolve("base/large");
      try (var file = new RandomAccessFile(large.toFile(), "rw")) {
        file.setLength(2L << 30);
      }
      Job follow = new Job.Follow(a.upstream(), Remedy.COPY, true);
      FutureTask<JobResult> copy = new FutureTask<>(() -> b.run(follow));
      Thread.ofVirtual().start(copy);
      Nodes.awaitTrue(a, "SELECT count(*) = 1 " + WAL_STREAM);
      String files = a.query("SELECT pid FROM pg_stat_replication WHERE state = 'backup'");
      signal("-STOP", files);

      Future<?> commit = Nodes.startWaiting(a, () -> insert(a));
      String end = a.query("SELECT pg_switch_wal()");
      Nodes.awaitTrue(a, "SELECT bool_or(flush_lsn >= '%s') %s".formatted(end, WAL_STREAM));

      assertThat(a.query("SELECT count(*) " + Nodes.WAITING)).isEqualTo("1");
      assertThat(a.view().walSenders()).isEmpty();
      a.query("SELECT pg_terminate_backend(%s)".formatted(files));
      signal("-CONT", files);
      assertThat(copy.get()).isInstanceOf(JobResult.Failed.class);
      Files.delete(large);
      b.follow(a, Remedy.COPY);
      commit.get();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherClientUnderTheNameConfirmsNoCommit(boolean hasRegentsRole) throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.COPY);
      a.sync(new SyncRule(1, List.of(b.id)));
      b.cut();
      Future<?> commit = Nodes.startWaiting(a, () -> insert(a));

      try (Connection stranger =
          hasRegentsRole
              ? replicationClient(a, "regent_repl", a.settings.secrets().replication())
              : replicationClient(a, "app", "app")) {
        confirmEverything(a, stranger);
        Nodes.awaitTrue(a, "SELECT bool_or(flush_lsn IS NOT NULL) " + WAL_STREAM);
        assertThat(a.query("SELECT sync_state " + WAL_STREAM)).isEqualTo("async");
        assertThat(a.query("SELECT count(*) " + Nodes.WAITING)).isEqualTo("1");
      }
      b.follow(a, Remedy.NONE);
      commit.get();
    }
  }

  private static Connection replicationClient(TestNode server, String role, String password)
      throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", role);
    properties.setProperty("password", password);
    properties.setProperty("ApplicationName", "b");
    properties.setProperty("replication", "database");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "12");
    properties.setProperty("options", "-c wal_sender_timeout=0");
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(server.endpoint.port()), properties);
  }

  private static void confirmEverything(TestNode server, Connection client) throws SQLException {
    var end = LogSequenceNumber.valueOf(server.query("SELECT pg_current_wal_flush_lsn()"));
    PGReplicationStream stream =
        client
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .physical()
            .withStartPosition(end)
            .start();
    Nodes.awaitTrue(server, "SELECT count(*) = 1 " + WAL_STREAM);
    stream.setFlushedLSN(end);
    stream.setAppliedLSN(end);
    stream.forceUpdateStatus();
  }

  private static boolean insert(TestNode node) throws SQLException {
    node.insert(1);
    return true;
  }

  private static void signal(String signal, String pid) throws Exception {
    assertThat(new ProcessBuilder("kill", signal, pid).start().waitFor()).isZero();
  }
}
