package dev.regent.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requirements of docs/internals/engines.md. The test of each engine extends this class. */
@Tag("process")
public abstract class EngineContract implements EngineNode.Kind {
  private static final String ROWS = "SELECT string_agg(id::text, ',' ORDER BY id) FROM rows";

  protected EngineNode a;
  protected EngineNode b;

  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    var first = new PostgresSettings.Peer(new NodeId("a"), TestCluster.free());
    var second = new PostgresSettings.Peer(new NodeId("b"), TestCluster.free());
    a = new EngineNode(this, root.resolve("a"), first, second);
    b = new EngineNode(this, root.resolve("b"), second, first);
  }

  @AfterEach
  void close() throws IOException {
    try (var _ = a) {
      b.close();
    }
  }

  @Test
  void onlyAPromotionUnderALeaseMakesItWritableAndItEndsWithItsGuard() throws Exception {
    assertThat(a.as(PostgresStatus.ABSENT).postgres().systemId()).isEmpty();
    a.bootstrap();
    a.refuses(
        new Job.Promote(new Token(a.next()), new TimelineId(2), SyncRule.BLOCK), "guard-refused");
    a.must(a.promotion(5));
    assertThat(a.as(PostgresStatus.PRIMARY).postgres().flushed().timeline())
        .isEqualTo(new TimelineId(5));
    assertThat(a.settings.dataDirectory().resolve(server().recoveryFile())).exists();
    assertThatThrownBy(() -> a.sql("SELECT 1"))
        .hasMessageMatching("(?s).*(pg_hba.conf|closed this server).*");
    a.must(new Job.Open());
    Future<String> unconfirmed = waiting(a, "CREATE TABLE rows (id int)");
    a.must(new Job.ApplySync(a.next(), SyncRule.NONE));
    unconfirmed.get(1, TimeUnit.MINUTES);

    a.must(new Job.Kill());
    Files.createFile(a.settings.dataDirectory().resolve(server().promoteFile()));
    a.must(new Job.Start());
    assertThat(a.as(PostgresStatus.STANDBY).acceptsClients()).isFalse();
    a.killGuard();
    a.as(PostgresStatus.STOPPED);
  }

  @Test
  void aSwitchoverAndAFailoverLoseNothingThatWasAcknowledged() throws Exception {
    a.bootstrap();
    a.lead(2);
    a.sql("CREATE TABLE rows AS SELECT 1 AS id");
    b.must(a.followed(Remedy.NONE));
    var stopped =
        (JobResult.Stopped)
            a.must(new Job.StopForSwitchover(b.settings.node(), Duration.ofMinutes(1), false));
    b.await(() ->
        b.as(PostgresStatus.STANDBY)
            .postgres()
            .rank()
            .lsn()
            .isAtLeast(stopped.shutdownCheckpointEnd()));
    b.must(new Job.Cut(b.next()));
    b.lead(3);
    a.must(b.followed(Remedy.NONE));
    b.must(new Job.ApplySync(b.next(), new SyncRule(1, List.of(a.settings.node()))));
    b.sql("INSERT INTO rows VALUES (2)");

    Revision cut = a.next();
    a.must(new Job.Cut(cut));
    Future<String> unconfirmed = waiting(b, "INSERT INTO rows VALUES (90)");
    a.must(new Job.Kill());
    a.reopen();
    a.must(new Job.Start());
    assertThat(a.as(PostgresStatus.STANDBY).cut()).contains(cut);
    b.must(new Job.Kill());
    assertThatThrownBy(() -> unconfirmed.get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(SQLException.class);
    a.lead(4);
    a.sql("INSERT INTO rows VALUES (3)");
    a.must(new Job.Checkpoint());

    b.refuses(a.followed(Remedy.NONE), "diverged");
    b.must(a.followed(Remedy.COPY));
    assertThat(a.sql(ROWS)).isEqualTo("1,2,3");
    assertThat(b.sql(ROWS)).isEqualTo("1,2,3");
    assertThat(b.settings.dataDirectory().resolveSibling("data.regent_kept")).isNotEmptyDirectory();
  }

  @Test
  void anotherDatabaseIsNeverTouched() throws Exception {
    Job follow =
        new Job.Follow(
            new Job.Upstream(
                a.settings.node(),
                a.settings.endpoint(),
                new SystemId("7"),
                new TimelineId(2),
                Lsn.ZERO),
            Remedy.REWIND,
            true);
    Path theirs =
        Files.createFile(Files.createDirectory(b.settings.dataDirectory()).resolve("theirs"));
    b.refuses(follow, "not-ours");
    Files.delete(theirs);
    b.must(new Job.Bootstrap());
    b.refuses(follow, "wrong-system-id");
  }

  /** Returns when the statement's commit waits for a standby. */
  private static Future<String> waiting(EngineNode node, String statement) throws Exception {
    FutureTask<String> commit = new FutureTask<>(() -> node.sql(statement));
    Thread.ofVirtual().start(commit);
    node.await(() ->
        commit.isDone()
            || !node.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                .isEmpty());
    assertThat(commit).as("a commit that no standby has").isNotDone();
    return commit;
  }
}
