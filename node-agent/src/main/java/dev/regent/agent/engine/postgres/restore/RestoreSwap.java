package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.archive.ArchiveFlush;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.standby.NodeFiles;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Revision;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the data directory for a {@link RestoredCopy} that the operator has accepted, and
 * undoes that exchange (B3, B4).
 *
 * <p>The names of the directories beside the data directory show how far the exchange has
 * progressed, so every step can be repeated after a crash. The name of the prepared copy ends in
 * {@code restore_ready}. The original data directory is renamed to end in {@code before_restore}
 * until the ledger records the restore's outcome, and is then kept for the retention period (D1).
 */
public record RestoreSwap(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreSwap.class);

  private static final Duration SWITCH_LIMIT = Duration.ofSeconds(1);

  /**
   * The time limit for archiving the old primary's last WAL. That node cannot follow the new
   * primary until the archiving has ended.
   */
  private static final Duration ARCHIVE_LIMIT = Duration.ofSeconds(30);

  private static final String NOT_INTACT = ".regent_not_intact";

  static CopyFiles copyOf(Layout live) {
    return new CopyFiles(live, "restore");
  }

  /**
   * Ends the recovery of an accepted copy on the timeline that the ledger has reserved for it, and
   * shuts the copy down, ready to be moved into place.
   */
  public void prepare(RestoredCopy copy, Restore restore, Restore.Accepted accepted)
      throws JobFailed, IOException {
    // Do nothing if the copy is already prepared or in place. It can be in place already, because
    // the caller acts on this node's replica of the ledger, which may be behind the instruction
    // that moved the copy.
    if (files().isDirectory(before())
        || (files().isDirectory(ready()) && preparedFor().equals(Optional.of(restore.since())))) {
      return;
    }
    directory().requirePlace();
    if (files().isDirectory(ready())) {
      files().rename(ready(), copyOf(server.layout()).directory());
      copy.promoteAgain(accepted.reserved());
    } else {
      copy.returnTo(accepted.point(), restore.target(), restore.timeline());
      copy.promote(accepted.reserved());
    }
    copy.finish();
    files().write(note(), restore.since().toString());
    files().rename(copyOf(server.layout()).directory(), ready());
  }

  /**
   * Runs one step of a restore: it moves the copy into place, undoes that, or stops the server and
   * archives its last WAL.
   */
  public void run(Job.RestoreStep job) throws JobFailed, IOException {
    // The copy is moved into place or back only by a step that was ordered after this copy was
    // accepted. An older step can still arrive from a deposed leader, and concerns an earlier
    // restore.
    boolean isCurrent = preparedFor().filter(job.ordered()::isAbove).isPresent();
    switch (job.kind()) {
      case USE_RESTORE -> use(isCurrent);
      case UNDO_RESTORE -> {
        if (isCurrent) {
          undo();
        }
      }
      case ARCHIVE_LAST_WAL, RESTART, COPY, COPY_IN_PLACE, RELOAD -> {
        stop();
        archiveWaiting(server.layout().data());
      }
    }
  }

  private void use(boolean isCurrent) throws JobFailed {
    try {
      boolean isReady = files().isDirectory(ready());
      if (!isCurrent || !(isReady || files().isDirectory(before()))) {
        throw RestoredCopy.failed("the prepared copy %s is missing".formatted(ready()));
      }
      if (!files().isDirectory(before())) {
        stop();
        setAside();
      }
      if (directory().isAbsent()) {
        directory().markIntact();
        directory().replaceAbsent(ready());
      }
      copyOf(server.layout()).release();
    } catch (IOException failed) {
      throw RestoredCopy.failed("the copy cannot be moved into place: " + Failure.describe(failed));
    }
  }

  private void setAside() throws IOException {
    Layout layout = server.layout();
    new NodeFiles(directory()).copyWithConfiguration(ready());
    if (!files().isDirectory(layout.place())) {
      files().makeDirectory(layout.place());
    }
    Optional<String> damage = files().read(layout.notIntactMarker());
    if (damage.isPresent()) {
      files().write(layout.place().resolve(NOT_INTACT), damage.get());
    }
    files().rename(layout.place(), before());
  }

  private void undo() throws JobFailed, IOException {
    Layout layout = server.layout();
    if (files().isDirectory(ready())) {
      files().rename(ready(), unused());
    }
    if (files().isDirectory(before())) {
      server.kill();
      if (!directory().isAbsent()) {
        files().rename(layout.place(), unused());
      }
      Optional<String> damage = files().read(before().resolve(NOT_INTACT));
      if (damage.isPresent()) {
        files().write(layout.notIntactMarker(), damage.get());
      }
      directory().replaceAbsent(before());
    }
    files().delete(layout.place().resolve(NOT_INTACT));
  }

  /** Kills the server. A primary first finishes its last WAL segment, for the archive. */
  private void stop() throws JobFailed, IOException {
    try {
      if (server.processes().postmaster().isPresent() && !server.isInRecovery()) {
        server.close();
        var _ = ArchiveFlush.switchWal(server.sql(), SWITCH_LIMIT);
      }
    } catch (JobFailed | IOException failed) {
      LOG.warn("The last WAL before the restore cannot be archived: {}", failed.getMessage());
    }
    server.kill();
  }

  /**
   * Archives the segments that a stopped primary has left unarchived, so that its history stays
   * complete in the archive.
   */
  private void archiveWaiting(Path directory) {
    ArchiveStatus status = new ArchiveStatus(directory.resolve("pg_wal"), files());
    long start = server.waits().now();
    try {
      for (String segment : status.waitingSegments().stream().sorted().toList()) {
        if (server.waits().passed(start, ARCHIVE_LIMIT)) {
          throw new IOException("it took more than " + DurationFormat.of(ARCHIVE_LIMIT));
        }
        Repository repository =
            Repository.fromStored(files().read(server.layout().repository()).orElse(""));
        PgBackRest.beside(server.settings(), repository, "replaced")
            .within(ARCHIVE_LIMIT)
            .archivePush(status.wal().resolve(segment));
        status.settle(segment);
      }
    } catch (BackupFailed | IOException failed) {
      LOG.warn("The last WAL before the restore was not archived: {}", failed.getMessage());
    }
  }

  /**
   * Cleans up once the ledger records a restore's outcome. Never call this while the copy may be in
   * place without having been promoted as the primary, because the exchange cannot be undone
   * afterward.
   */
  public void tidy() throws IOException {
    if (files().isDirectory(before())) {
      archiveWaiting(before());
      String kept = DataDirectory.KEPT_BY_RESTORE + Instant.now().toEpochMilli();
      files().rename(before(), server.layout().sibling(kept));
    }
    LinkedDirectories linked = new LinkedDirectories(server.layout());
    linked.deleteWith(ready());
    linked.deleteWith(unused());
    files().delete(note());
  }

  /** Deletes the copy that an operator inspects. */
  public void discardCopy() throws JobFailed, IOException {
    copyOf(server.layout()).delete();
  }

  private Optional<Revision> preparedFor() throws IOException {
    return files().read(note()).flatMap(Revision::parse);
  }

  private Path note() throws IOException {
    return server.layout().sibling("restore_accepted");
  }

  private Path ready() throws IOException {
    return server.layout().sibling("restore_ready");
  }

  private Path before() throws IOException {
    return server.layout().sibling("before_restore");
  }

  private Path unused() throws IOException {
    return server.layout().sibling("restore_unused");
  }

  private DataDirectory directory() {
    return DataDirectory.of(server);
  }

  private PostgresFiles files() {
    return server.files();
  }
}
