package dev.regent.agent.engine.postgres.witness;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.witness.core.Stall;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.witness.StoreId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R6 and N10 on real servers: the relay does not wait for something that will never happen. */
@Tag("witness-wal")
class RelayRemediesTest {
  private WitnessFixture given;

  @BeforeEach
  void start() throws IOException, SQLException {
    given = new WitnessFixture();
  }

  @AfterEach
  void stop() throws IOException {
    given.close();
  }

  @Test
  void theRelayRunsWhileThePrimaryWaitsForAnAbsentStandby() {
    given.b.cut();
    JobResult.Promoted promoted = restartPrimary(3);

    assertThat(given.relay().flushed().lsn()).isGreaterThanOrEqualTo(promoted.endOfRecovery());
    assertThat(given.a.observe().acceptsClients()).isFalse();
  }

  @Test
  void aStoreIsFilledAcrossTwoPromotionsInOneArchivedSegment() throws Exception {
    given.run("ALTER SYSTEM SET archive_mode = on");
    given.run("ALTER SYSTEM SET archive_command = 'true'");
    given.standIn();
    StoreId store = given.stored().orElseThrow().id();
    given.a.engine.relay(Optional.empty());
    given.a.sync(SyncRule.NONE);
    given.write(20);
    for (int timeline = 3; timeline <= 4; timeline++) {
      restartPrimary(timeline);
      given.a.sync(SyncRule.NONE);
      given.a.must(new Job.Open());
      given.a.insert(timeline);
    }
    assertThat(wal()).isDirectoryContaining("glob:**/00000003*.partial");

    assertThat(given.relay().id()).isEqualTo(store);
    given.losePrimary();

    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    assertThat(given.b.query("SELECT sum(id) FROM rows")).isEqualTo("7");
  }

  @Test
  void aFullStoreThatHasFallenBehindIsBegunAgainOnlyWhenItGetsMoreRoom() throws Exception {
    given.run("ALTER SYSTEM SET max_slot_wal_keep_size = '16MB'");
    given.run("ALTER SYSTEM SET wal_keep_size = 0");
    given.maxBytes = 40L << 20;
    given.standIn();
    StoreId store = given.stored().orElseThrow().id();
    CompletableFuture<Void> commit = given.writeInBackground(100);
    given.awaitWarning("its store is full at");
    given.awaitWaitingCommit();
    Path first = given.files().getFirst();
    given.run("CHECKPOINT");
    assertThat(first).exists();
    assertThat(commit).isNotDone();

    given.maxBytes = 1L << 30;

    commit.get(Stall.PATIENCE.dividedBy(2).toSeconds(), SECONDS);
    given.awaitWarning("no standby can take over");
    given.standIn();
    assertThat(given.stored().orElseThrow().id()).isNotEqualTo(store);
    given.losePrimary();
    assertThat(given.fetch()).asString().contains("witness-fetch", "its WAL begins at");
  }

  @Test
  void walThatCannotBeReadIsSkippedAfterTheStatedTime() throws Exception {
    given.standIn();
    given.stopStore();
    Path segment = wal().resolve(given.a.query("SELECT pg_walfile_name(pg_current_wal_lsn())"));
    CompletableFuture<Void> commit = given.writeInBackground(20);
    given.awaitWaitingCommit();
    var permissions = Files.getPosixFilePermissions(segment);
    Files.setPosixFilePermissions(segment, Set.of());
    given.restartStore();

    given.awaitWarning("a new store after 60 s");
    assertThat(commit).isNotDone();
    commit.get(Stall.PATIENCE.multipliedBy(2).toSeconds(), SECONDS);
    given.awaitWarning("no standby can take over");

    Files.setPosixFilePermissions(segment, permissions);
    given.b.follow(given.a, Remedy.NONE);
    TestNode.await(
        () ->
            given.a.engine.warnings().now().stream()
                .noneMatch(one -> one.is(WarningCode.WITNESS_WAL)),
        "the end of the warning");
  }

  private JobResult.Promoted restartPrimary(int timeline) {
    given.losePrimary();
    given.a.must(new Job.Start());
    return given.a.promote(timeline);
  }

  private Path wal() {
    return given.a.settings.dataDirectory().resolve("pg_wal");
  }
}
