package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.backup.BackgroundPush;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.SegmentHeader;
import dev.regent.agent.engine.postgres.wal.SetAsideWal;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries to archive one WAL file of an earlier timeline, which {@link UnarchivedWal} has kept
 * outside the data directory, and releases (deletes) the kept file if that succeeds. A file that is
 * not part of the current primary's timeline history is moved to another directory instead, and is
 * never archived.
 */
record ArchiveAttempt(
    ServerContext server, UnarchivedWal kept, SqlSession session, SystemId systemId) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveAttempt.class);

  /** Returns why the file must still be kept, or empty if it was released. */
  Optional<String> run(Path file, TimelineHistory history) throws JobFailed, IOException {
    if (!history.inherits(server.files(), file) || isOfAnotherSystem(file)) {
      new SetAsideWal(server.layout()).take(file);
      kept.release(file);
      return Optional.empty();
    }
    List<String> row =
        session.row(
            "SELECT current_setting('archive_mode'), current_setting('archive_command'),"
                + " current_setting('archive_library', true), pg_is_in_recovery()");
    String command = row.get(1);
    boolean hasLibrary = !row.get(2).isEmpty();
    if (row.getFirst().equals("off") || (command.isBlank() && !hasLibrary)) {
      return Optional.of("Archiving is not set up on this node; set it up, or delete the files.");
    }
    // On a primary, let PostgreSQL's archiver do the work, unless pgBackRest archives
    // asynchronously. Regent must be able to take a failing file out of the queue again, which is
    // impossible once pgBackRest's background process has picked it up. In that case Regent runs
    // archive_command itself, as it does on a standby.
    if (row.getLast().equals("f")
        && (hasLibrary || !new BackgroundPush(server.layout()).isEnabled())) {
      return onPrimary(file);
    }
    if (hasLibrary) {
      return unlessArchivedElsewhere(
          file, "Only a primary can use archive_library; switch over to this node.");
    }
    try {
      new ArchiveCommand(server, command).run(file);
    } catch (JobFailed failed) {
      LOG.info("Could not archive {}: {}", file.getFileName(), failed.getMessage());
      return unlessArchivedElsewhere(
          file, "archive_command fails; see Regent's log on this node, and fix the archive.");
    }
    return archived(file);
  }

  private boolean isOfAnotherSystem(Path file) throws IOException {
    return WalFiles.isSegment(UnarchivedWal.name(file))
        && !SegmentHeader.of(server.files(), file)
            .map(SegmentHeader::systemId)
            .equals(Optional.of(systemId));
  }

  /**
   * Passes the file to this primary's archiver, and returns why it must still be kept, or empty if
   * it was released.
   *
   * <p>The former primary may already have archived a file that this node received, and many
   * archives refuse a second copy with the same error as during an outage. To rule out an outage,
   * Regent assumes that a refused file is already in the archive only if the archive then accepts a
   * new segment, and refuses the file again. It never assumes that for a file that was still
   * waiting for this node's own archiver, because such a file is known to be missing from the
   * archive.
   */
  private Optional<String> onPrimary(Path file) throws JobFailed, IOException {
    PrimaryArchiver archiver = new PrimaryArchiver(server, session);
    if (offer(archiver, file) == PrimaryArchiver.Result.ARCHIVED) {
      return archived(file);
    }
    Optional<String> obstacle =
        unlessArchivedElsewhere(
            file, "Archiving fails; see PostgreSQL's log on this node, and fix the archive.");
    if (obstacle.isEmpty() || kept.isKnownMissing(file) || !archiver.works()) {
      return obstacle;
    }
    return switch (offer(archiver, file)) {
      case ARCHIVED -> archived(file);
      case UNKNOWN -> obstacle;
      case REFUSED -> {
        LOG.info(
            "The archive accepts new WAL but refuses {}, so Regent assumes that it has that file",
            file.getFileName());
        kept.release(file);
        yield Optional.empty();
      }
    };
  }

  private PrimaryArchiver.Result offer(PrimaryArchiver archiver, Path file)
      throws JobFailed, IOException {
    kept.putBack(file);
    return archiver.archive(UnarchivedWal.name(file));
  }

  private Optional<String> archived(Path file) throws IOException {
    LOG.info("Archived {}, which was left over from an earlier timeline", file.getFileName());
    try {
      new ArchiveReceipts(server, systemId).add(file);
    } finally {
      // The receipt tells the other nodes that this file is archived. Release the file even if the
      // receipt cannot be written, because on a full volume nothing else makes room for the next
      // receipt.
      kept.release(file);
    }
    return Optional.empty();
  }

  private Optional<String> unlessArchivedElsewhere(Path file, String obstacle) throws IOException {
    List<Path> archived = new ArchiveReceipts(server, systemId).archivedAmong(kept.list());
    for (Path duplicate : archived) {
      kept.release(duplicate);
    }
    return archived.contains(file) ? Optional.empty() : Optional.of(obstacle);
  }
}
