package dev.regent.agent.engine.postgres.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class UnloggedTablesTest {
  private static final String ROWS = "SELECT count(*) FROM staging";
  private static final String FILL =
      "INSERT INTO staging (spot) SELECT point(random(), random()) FROM generate_series(1, %d)";

  private TestCluster cluster;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void fill() throws IOException, SQLException {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    a.becomeFirstPrimary();
    b.follow(a, Remedy.COPY);
    run("CREATE UNLOGGED TABLE staging (id serial PRIMARY KEY, spot point)");
    run("CREATE INDEX ON staging USING gist (spot)");
    run(FILL.formatted(20_000));
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  @Test
  void aCleanRestartKeepsThemAndACrashStillEmptiesThem() throws Exception {
    stopCleanly();
    a.must(new Job.Start());
    a.must(new Job.Kill());
    serve(a, 3);

    assertThat(a.query(ROWS)).isEqualTo("20000");
    run(FILL.formatted(500));
    run("ALTER DATABASE postgres SET enable_seqscan = off");
    run("ALTER DATABASE postgres SET enable_bitmapscan = off");
    assertThat(a.query(ROWS + " WHERE spot <@ box '(0,0),(1,1)'")).isEqualTo("20500");
    assertThat(leftovers()).isEmpty();

    a.must(new Job.Kill());
    serve(a, 4);
    assertThat(a.query(ROWS)).isEqualTo("0");
  }

  @Test
  void aNodeThatHasFollowedAnotherPrimaryDoesNotBringOldRowsBack() throws Exception {
    stopCleanly();
    a.must(new Job.Start());
    a.cut();
    new UnloggedTables(ServerContext.withoutGuard(a.settings)).beginPromotion();
    b.cut();
    serve(b, 3);

    a.follow(b, Remedy.REWIND);
    assertThat(leftovers()).isEmpty();
    b.must(new Job.Kill());
    a.cut();
    serve(a, 4);
    assertThat(a.query(ROWS)).isEqualTo("0");
  }

  private void stopCleanly() {
    var stopped =
        a.must(new Job.StopForSwitchover(b.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    b.await(view -> view.flushed().lsn().isAtLeast(stopped.shutdownCheckpointEnd()));
  }

  private static void serve(TestNode node, int timeline) {
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  private void run(String statement) throws SQLException {
    try (Connection admin = a.admin();
        Statement sql = admin.createStatement()) {
      sql.execute(statement);
    }
  }

  private List<Path> leftovers() throws IOException {
    try (Stream<Path> files = Files.walk(a.settings.dataDirectory())) {
      return files.filter(one -> one.toString().matches(".*(tmp_regent|_unlogged).*")).toList();
    }
  }
}
