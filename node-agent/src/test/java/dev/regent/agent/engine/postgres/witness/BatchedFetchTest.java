package dev.regent.agent.engine.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.BatchJob;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** N5 and D3 for a fetch that is too large to be over in a moment. */
@Tag("witness-wal")
class BatchedFetchTest {
  private static final long MEGABYTE = 1 << 20;
  private static final JobResult DONE = new JobResult.Done();

  private final TestVolumes volumes = new TestVolumes();

  /** The segments that the primary has completed while the standby was away. */
  private final List<String> segments = new ArrayList<>();

  private WitnessFixture given;
  private Path archive;
  private int rows;

  @BeforeEach
  void start() throws IOException, SQLException {
    given = new WitnessFixture();
    archive = given.cluster.root.resolve("archive");
    TestFiles.makeDirectory(archive);
    TestFiles.give(archive);
    given.standIn();
  }

  @AfterEach
  void stop() throws IOException {
    volumes.close();
    given.close();
  }

  @Test
  void aStandbyWithLittleRoomGetsEveryRowAndArchivesWhatItRemoves() throws Exception {
    restartStandby(keeping(1024), isModern() ? "max_slot_wal_keep_size = -1" : "");
    given.b.query("SELECT pg_create_physical_replication_slot('consumer', true)");
    writeSegments(4);
    given.losePrimary();
    given.a.must(new Job.Start());
    given.a.promote(4);
    given.standIn();
    given.a.must(new Job.Open());
    given.run("SELECT pg_logical_emit_message(true, 'long', repeat('x', 34 << 20)); CHECKPOINT");
    writeSegments(7);
    given.a.insert(++rows);
    given.losePrimary();
    // The archive has this segment already, and refuses a second copy.
    Files.copy(wal(given.a).resolve(segments.get(1)), archive.resolve(segments.get(1)));
    volumes.leaveFree(wal(given.b), 110 * MEGABYTE);

    assertThat(given.fetch()).isEqualTo(DONE);

    assertThatTheArchiveCanGetEverySegment();
    given.b.promote(5);
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("" + rows);
  }

  @Test
  @DisplayName("A4: a standby that accepts no connections fetches in batches too")
  void aStandbyWithoutSqlMakesRoomAndGetsEveryRow() throws Exception {
    restartStandby(keeping(1024), isModern() ? "max_slot_wal_keep_size = -1" : "");
    given.b.query("SELECT pg_create_physical_replication_slot('consumer', true)");
    try (var _ = BatchJob.on(given.a)) {
      writeSegments(10);
      given.losePrimary();
    }
    volumes.leaveFree(wal(given.b), 110 * MEGABYTE);

    assertThat(given.fetch()).isEqualTo(DONE);

    BatchJob.assertRefusesConnections(given.b);
    assertThatTheArchiveCanGetEverySegment();
    given.b.promote(3);
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("" + rows);
  }

  @Test
  void aFetchShowsItsProgressAndContinuesAfterALostWitnessAndACrash() throws Exception {
    Path gate = archive.resolve("gate");
    restartStandby(
        keeping(1024),
        "archive_command = 'touch %s; until test -e %s.open; do sleep 0.05; done; cp %%p %s/%%f'"
            .formatted(gate, gate, archive));
    writeSegments(8);
    given.losePrimary();
    volumes.leaveFree(wal(given.b), 110 * MEGABYTE);

    Future<JobResult> first =
        CompletableFuture.supplyAsync(given::fetch, Thread::startVirtualThread);
    TestNode.await(() -> Files.exists(gate) || first.isDone(), "a batch is being archived");
    TestNode.await(
        () -> given.b.observe().copying().filter(copy -> copy.percent() > 0).isPresent(),
        "the progress is reported");
    given.stopStore();
    Files.createFile(Path.of(gate + ".open"));
    assertThat(first.get()).asString().contains("witness-fetch");

    given.b.must(new Job.Kill());
    given.b.must(new Job.Start());
    given.restartStore();
    volumes.leaveFree(wal(given.b), 8 * MEGABYTE);
    assertThat(given.fetch()).asString().contains("has no room for more WAL");
    volumes.leaveFree(wal(given.b), 110 * MEGABYTE);

    assertThat(given.fetch()).isEqualTo(DONE);
    assertThatTheArchiveCanGetEverySegment();
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("" + rows);
    assertThat(given.b.observe().copying()).isEmpty();
  }

  @Test
  void aBrokenDownloadKeepsItsProgressAndTheStandbyCanFollowTheReturningPrimary() throws Exception {
    failAfterSomeSegments();

    given.a.must(new Job.Start());
    given.a.promote(4);
    given.b.follow(given.a, Remedy.NONE);

    given.b.await(view -> view.flushed().timeline().number() == 4 && view.unreplayed() == 0);
    assertThat(given.b.query("SELECT count(*) FROM rows")).isEqualTo("" + rows);
    assertThat(wal(given.b).resolve("regent_fetch")).doesNotExist();
  }

  @Test
  void segmentsThatARestartpointRemovedDuringTheFetchAreBackForThePromotion() throws Exception {
    failAfterSomeSegments();
    try (Connection admin = given.b.admin()) {
      admin
          .createStatement()
          .execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
      admin.createStatement().execute("CHECKPOINT");
    }
    assertThat(wal(given.b).resolve(segments.get(1))).doesNotExist();
    // Older minor releases recycle a segment in recovery, and do not delete it.
    Path recycled = wal(given.b).resolve("0000000400000000000000FF");
    Files.createLink(recycled, wal(given.b).resolve("regent_fetch").resolve(segments.get(1)));

    given.b.promote(4);

    assertThat(recycled).doesNotExist();
    assertThat(wal(given.b).resolve("regent_fetch")).doesNotExist();
    assertThatTheArchiveCanGet(segments.get(1));
  }

  /** Leaves a standby with ample room that has replayed the WAL before a gap in the store. */
  private void failAfterSomeSegments() throws Exception {
    restartStandby(keeping(0));
    writeSegments(7);
    given.losePrimary();
    Files.delete(given.files().reversed().get(1));
    given.restartStore();

    assertThat(given.fetch()).asString().contains("witness-fetch", "is missing");
    assertThat(Integer.parseInt(given.b.query("SELECT count(*) FROM rows"))).isBetween(3, rows - 1);
  }

  private boolean isModern() {
    return Versions.of(Layout.of(given.b.settings)) >= 13;
  }

  private String keeping(int megabytes) {
    return isModern() ? "wal_keep_size = " + megabytes : "wal_keep_segments = " + megabytes / 16;
  }

  /** Turns archiving on, and gives pg_wal a volume of its own. */
  private void restartStandby(String... settings) throws Exception {
    given.b.must(new Job.Kill());
    List<String> lines = new ArrayList<>();
    lines.add("archive_mode = on");
    lines.add("archive_command = 'test ! -f %s/%%f && cp %%p %s/%%f'".formatted(archive, archive));
    lines.addAll(List.of(settings));
    Path file = given.b.settings.dataDirectory().resolve("postgresql.auto.conf");
    Files.write(file, lines, StandardOpenOption.APPEND);
    Path before = Files.move(wal(given.b), given.b.root.resolve("wal"));
    Path volume = volumes.mount(wal(given.b));
    assertThat(new ProcessBuilder("cp", "-a", before + "/.", volume.toString()).start().waitFor())
        .isZero();
    given.b.must(new Job.Start());
  }

  /** Each segment has a row and a checkpoint, and ends with a record that continues in the next. */
  private void writeSegments(int count) throws SQLException {
    for (int index = 0; index < count; index++) {
      given.a.insert(++rows);
      given.run("CHECKPOINT");
      segments.add(given.a.query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())"));
      given.write(16);
    }
  }

  private void assertThatTheArchiveCanGetEverySegment() throws IOException {
    assertThat(archive.resolve(segments.getFirst())).exists();
    for (String segment : segments) {
      assertThatTheArchiveCanGet(segment);
    }
  }

  /** A new primary archives the segments that it finds in pg_wal. */
  private void assertThatTheArchiveCanGet(String segment) throws IOException {
    Path local = wal(given.b).resolve(segment);
    Path copy = Files.exists(local) ? local : archive.resolve(segment);
    assertThat(Files.mismatch(copy, wal(given.a).resolve(segment))).as(segment).isNegative();
  }

  private static Path wal(TestNode node) {
    return node.settings.dataDirectory().resolve("pg_wal");
  }
}
