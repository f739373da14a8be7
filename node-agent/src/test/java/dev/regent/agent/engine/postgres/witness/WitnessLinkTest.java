package dev.regent.agent.engine.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** N1, N3, N5, N7, N9 and N10 on real servers. */
@Tag("witness-wal")
class WitnessLinkTest {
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
  void theRelayConfirmsCommitsInASessionFromBeforeThePromotion() throws Exception {
    TestNode a = given.a;
    // The store lacks the end of the old timeline, as after every switchover.
    a.engine.relay(Optional.empty());
    a.insert(0);
    given.losePrimary();
    a.must(new Job.Start());
    a.engine.relay(Optional.of(given.order(Optional.empty())));
    a.promote(4);
    TestNode.await(
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .anyMatch(one ->
                    one.getName().equals("wal-relay-login")
                        && one.getState() == Thread.State.TIMED_WAITING),
        "the early session is on offer");
    String promoted = a.query("SELECT now()");

    given.standIn();
    a.must(new Job.Open());
    a.insert(1);

    assertThat(
            a.query(
                "SELECT backend_start < '%s' FROM pg_stat_replication WHERE application_name = 'w'"
                    .formatted(promoted)))
        .isEqualTo("t");
  }

  @Test
  void theStandbyGetsEveryCommitAcrossRestartsOfThePrimaryAndOfTheStore() throws Exception {
    given.standIn();
    given.run("CREATE TABLE secret AS SELECT 'marker-in-a-table' AS text");
    given.write(20);
    for (int timeline : List.of(4, 5)) {
      given.a.insert(timeline);
      given.losePrimary();
      given.a.must(new Job.Start());
      given.a.promote(timeline);
      given.standIn();
      given.a.must(new Job.Open());
    }
    given.a.insert(1);
    given.losePrimary();
    given.restartStore();

    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    given.b.promote(6);

    assertThat(given.b.query("SELECT sum(id) || min(text) FROM rows, secret"))
        .isEqualTo("10marker-in-a-table");
    for (String history : List.of("00000003.history", "00000004.history", "00000005.history")) {
      assertThat(wal(given.b).resolve(history))
          .hasSameBinaryContentAs(wal(given.a).resolve(history));
    }
    assertThat(given.files()).isNotEmpty();
    for (Path file : given.files()) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("marker-in"))
          .isNegative();
    }
  }

  @Test
  void aBacklogIsConfirmedOnlyAsFarAsTheStoreHasAnswered() throws Exception {
    given.standIn();
    record Flush(Lsn onDisk, Lsn confirmed) {}
    List<Flush> flushes = new CopyOnWriteArrayList<>();
    given.beforeReceipt =
        () -> flushes.add(new Flush(given.marked(), given.stored().orElseThrow().flushed().lsn()));

    given.write(48);

    TestNode.await(() -> flushes.size() >= 10, "ten batches are stored");
    for (int index = 1; index < flushes.size(); index++) {
      assertThat(flushes.get(index).confirmed())
          .isLessThanOrEqualTo(flushes.get(index - 1).onDisk());
    }
  }

  @Test
  void aRevokedKeyEndsARunningStream() {
    given.isRevoked = true;

    given.awaitWarning("is not receiving WAL");
    assertThat(given.stored()).isEmpty();
  }

  @Test
  void alteredWalIsNeverReplayedEvenIfItsChecksumFits() throws Exception {
    given.standIn();
    given.a.insert(1);
    given.losePrimary();
    Path file = given.files().getLast();
    ByteBuffer frames = ByteBuffer.wrap(Files.readAllBytes(file));
    int last = 0;
    for (int at = 0;
        at + 20 <= frames.limit() && frames.getInt(at + 16) > 0;
        at += 20 + frames.getInt(at + 16)) {
      last = at;
    }
    frames.array()[last + 36] ^= 1;
    CRC32C sum = new CRC32C();
    sum.update(frames.array(), last + 20, frames.getInt(last + 16));
    Files.write(file, frames.putInt(last + 12, (int) sum.getValue()).array());

    assertThat(given.fetch()).asString().contains("witness-fetch", "has been altered");
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("0");
    assertThat(wal(given.b)).isDirectoryNotContaining("glob:**/xlogtemp.regent.*");
  }

  @Test
  void aGapInTheStoreIsNotTakenForTheEndOfTheWal() throws Exception {
    given.standIn();
    given.write(50);
    given.losePrimary();
    Files.delete(given.files().reversed().get(1));
    given.restartStore();

    assertThat(given.fetch()).asString().contains("witness-fetch", "is missing");
  }

  @Test
  void aSealedStoreConfirmsNothingForTheOldPrimary() throws Exception {
    given.standIn();
    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    CompletableFuture<Void> commit = given.writeInBackground(1);
    given.restartStore();

    given.awaitWarning("it is sealed");
    given.awaitWaitingCommit();
    assertThat(commit).isNotDone();
  }

  @Test
  void aFullStoreStopsConfirmingAndKeepsWhatItHas() throws Exception {
    given.maxBytes = 40L << 20;
    given.standIn();
    given.a.insert(1);
    CompletableFuture<Void> commit = given.writeInBackground(45);

    given.awaitWarning("its store is full at");
    assertThat(commit).isNotDone();
    given.losePrimary();

    // The store ends in the middle of a record.
    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    given.b.promote(3);
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("1");
  }

  @Test
  void theStoreDeletesWhatTheStandbyHasAndStillContinuesIt() throws Exception {
    given.standIn();
    given.write(50);
    Path first = given.files().getFirst();
    given.b.follow(given.a, Remedy.NONE);
    TestNode.await(() -> !Files.exists(first), "the first file is deleted");
    given.standIn();
    given.a.insert(1);
    given.losePrimary();

    assertThat(given.fetch()).isEqualTo(new JobResult.Done());
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("1");
  }

  @Test
  void theWitnessDoesNotConfirmWhereCommitsWaitForReplay() throws Exception {
    given.run("ALTER ROLE app SET synchronous_commit = remote_apply");

    given.awaitWarning("remote_apply");
    assertThat(given.stored()).isEmpty();
  }

  @Test
  void aStandbyWarnsWhileItCannotReachTheStore() throws IOException {
    BooleanSupplier warns =
        () ->
            given.b.engine.warnings().now().stream()
                .anyMatch(one -> one.is(WarningCode.WITNESS_WAL));
    given.stopStore();
    given.b.engine.relay(Optional.of(given.order(Optional.empty())));
    TestNode.await(warns, "the warning");

    given.restartStore();
    TestNode.await(() -> !warns.getAsBoolean(), "the end of the warning");
  }

  private static Path wal(TestNode node) {
    return node.settings.dataDirectory().resolve("pg_wal");
  }
}
