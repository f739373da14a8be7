package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** A restore has everything up to its target, or fails, whatever is wrong with the archive. */
@Tag("process")
@Tag("restored-copy")
class B6ArchiveFaultsTest {
  private static final RestoreTarget END = new RestoreTarget.End();
  private static final String INSERT = "INSERT INTO rows SELECT generate_series(1, 100)";

  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @Test
  void filesThatCannotBeReadForAWhileAreFetchedAgain() throws Exception {
    server.backUp();
    server.run(INSERT);
    List<Path> fetchedByServer =
        List.of(server.archived("00000002.history"), server.archived(server.archive()));
    server.run(INSERT);
    Path newest = server.archived(server.archive());
    setReadable(newest, false);
    Logger log = (Logger) LoggerFactory.getLogger(ArchiveFetcher.class);
    var onRetry =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent retry) {
            fetchedByServer.forEach(file -> setReadable(file, false));
            setReadable(newest, true);
          }
        };
    onRetry.start();
    log.setLevel(Level.INFO);
    log.addAppender(onRetry);
    var repairs = new FutureTask<>(() -> repairAfterErrors(fetchedByServer));
    Thread.ofVirtual().start(repairs);
    try {
      server.restore(END);
    } finally {
      log.detachAppender(onRetry);
    }

    assertThat(server.rowsInCopy("postgres")).isEqualTo("200");
    assertThat(repairs.get()).as("each file failed once").isTrue();
  }

  private boolean repairAfterErrors(List<Path> files) throws Exception {
    var copy = server.copy.server();
    for (Path file : files) {
      if (!copy.waits()
          .until(
              () -> copy.files().read(copy.settings().logFile()).orElse("").contains("" + file),
              Duration.ofMillis(50),
              TestNode.LIMIT.multipliedBy(3))) {
        return false;
      }
      setReadable(file, true);
    }
    return true;
  }

  private static void setReadable(Path file, boolean readable) {
    assertThat(file.toFile().setReadable(readable, false)).isTrue();
  }

  @Test
  void aSegmentThatStaysUnreadableOrIsDamagedFailsTheRestore() throws Exception {
    server.backUp();
    server.retryFor(Duration.ZERO);
    server.run(INSERT);
    String older = server.archive();
    server.run(INSERT);
    String newest = server.archive();

    for (String segment : List.of(newest, older)) {
      setReadable(server.archived(segment), false);
      assertThatThrownBy(() -> server.restore(END))
          .hasMessageContainingAll("did not deliver " + segment, "Permission denied");
      setReadable(server.archived(segment), true);
    }
    // The first offset lies in the segment's first record.
    for (int offset : List.of(60, 3000)) {
      flipBytes(newest, offset);
      assertThatThrownBy(() -> server.restore(END)).hasMessageContaining("cannot be read");
      flipBytes(newest, offset);
    }
    flipBytes(older, 3000);
    assertThatThrownBy(() -> server.restore(END))
        .hasMessageContaining("did not reach the end of the archive");
  }

  private void flipBytes(String segment, int offset) throws Exception {
    try (var file = new RandomAccessFile(server.archived(segment).toFile(), "rw")) {
      file.seek(offset);
      long bytes = file.readLong();
      file.seek(offset);
      file.writeLong(~bytes);
    }
  }

  @Test
  void theEndMovesWithTheArchiveUntilTheCopyIsAccepted() throws Exception {
    server.backUp();
    server.restore(END);
    assertThat(server.rowsInCopy("postgres")).isEqualTo("0");

    // The archive ends with a segment that holds only the middle of one record.
    server.run(
        INSERT, "CHECKPOINT", "SELECT pg_logical_emit_message(true, '', repeat('x', 40000000))");
    Path rest = server.archived(server.archive());
    Path aside = Files.move(rest, server.node.root.resolve("rest"));
    RestorePoint point = server.restore(END);
    assertThat(server.rowsInCopy("postgres")).isEqualTo("100");
    assertThat(server.restore(END)).isEqualTo(point);

    Files.move(aside, rest);
    server.run(INSERT);
    server.archive();
    server.copy.returnTo(point, END, new TimelineId(2));
    server.copy.promote(new TimelineId(4));
    assertThat(server.rowsInCopy("postgres")).isEqualTo("100");
  }

  @Test
  void theEndOfThePeriodBeforeAnUpgradeCanBeRestored() throws Exception {
    server.backUp();
    server.run(INSERT);
    String drained = server.node.query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
    server.node.must(
        new Job.StopForSwitchover(server.node.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    Instant drainedAt = Files.getLastModifiedTime(server.archived(drained)).toInstant();
    Catalog catalog = server.tool.catalog();
    TimelineId timeline = catalog.newestTimeline();
    String last =
        catalog.segmentName(
            timeline, new Lsn(catalog.end(timeline).orElseThrow().lsn().value() - 1));
    // A slow shutdown archives its segment long after the last commit.
    Files.setLastModifiedTime(server.archived(last), FileTime.from(drainedAt.plusSeconds(30)));

    Instant until = server.tool.catalog().endedPeriods(timeline).getLast().until();

    // The repository lists whole seconds, so the listed end can be as late as the exact time.
    for (Instant target : List.of(until, drainedAt)) {
      server.restore(new RestoreTarget.Time(target));
    }
    assertThat(server.rowsInCopy("postgres")).isEqualTo("100");
    assertThat(until).isEqualTo(drainedAt.truncatedTo(ChronoUnit.SECONDS));
  }

  @Test
  void transactionsAfterAForkAreNeverTakenFromTheParentTimeline() throws Exception {
    server.backUp();
    server.run(INSERT);
    String fork = server.node.query("SELECT pg_current_wal_insert_lsn()");
    server.run(INSERT, "SELECT pg_create_restore_point('abandoned')");
    String segment = server.archive();
    // A standby that was promoted at the fork has archived only its history file.
    Path parent = server.archived("00000002.history");
    server
        .node
        .settings
        .files()
        .write(
            parent.resolveSibling("00000003.history"),
            Files.readString(parent) + "2\t" + fork + "\tfailover\n");
    Optional<TimelineId> three = Optional.of(new TimelineId(3));

    assertThatThrownBy(() -> server.copy.restore(new RestoreTarget.Name("abandoned"), three))
        .hasMessageContaining("lacks the WAL segment 00000003" + segment.substring(8));

    server.copy.restore(END, three);
    assertThat(server.rowsInCopy("postgres")).isEqualTo("100");
  }
}
