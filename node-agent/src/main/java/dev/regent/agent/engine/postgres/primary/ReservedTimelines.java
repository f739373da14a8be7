package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.postgres.archive.ArchiveMonitor;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes PostgreSQL choose the timeline that the ledger reserved (S5). PostgreSQL takes the first
 * number above its own for which it finds no history file, so each skipped number gets an empty
 * history file.
 *
 * <p>A restore searches the archive for the newest timeline in the same way, and stops at the first
 * missing number. If WAL is archived, the empty files are therefore archived too, ahead of the
 * history file that follows them. This never happens while the promotion may still be aborted,
 * because a restore whose newest history file is empty never finishes.
 */
public final class ReservedTimelines {
  private final ServerContext server;
  private final ArchiveStatus archive;
  private final List<Path> placed = new ArrayList<>();

  ReservedTimelines(ServerContext server) {
    this.server = server;
    this.archive = new ArchiveStatus(server.layout().wal(), server.files());
  }

  /** Makes {@code wanted} the first free timeline number above {@code current}. */
  void reserve(TimelineId current, TimelineId wanted) throws JobFailed, IOException {
    TimelineId free = current.next();
    while (server.files().exists(history(free))) {
      free = free.next();
    }
    if (free.compareTo(wanted) > 0) {
      throw JobFailed.stop(
          ProblemCode.TIMELINE_TAKEN,
          "timeline " + wanted + " is already used here; the next free one is " + free);
    }
    for (; free.compareTo(wanted) < 0; free = free.next()) {
      if (!server.files().createIfMissing(history(free))) {
        throw new FileAlreadyExistsException(history(free).toString());
      }
      placed.add(history(free));
    }
    // With archive_mode = on, the files can already be queued for archiving, because the archiver
    // starts only after the promotion.
    offerIfArchiving("on");
  }

  /** Removes the placeholder files after an aborted promotion. */
  void release() throws IOException {
    for (Path history : placed.reversed()) {
      archive.withdraw(name(history));
      server.files().delete(history);
    }
  }

  /**
   * Makes the placeholder files durable after the promotion. Standbys fetch every history file
   * between their own timeline and the primary's.
   */
  void keep() throws JobFailed, IOException {
    // With archive_mode = always, the archiver was already running, so the files could not be
    // queued for archiving before the promotion.
    if (offerIfArchiving("always")) {
      ArchiveMonitor.wakeArchiver(server, server.sql());
    }
    if (!placed.isEmpty()) {
      server.files().syncDirectoryOf(placed.getFirst());
    }
  }

  private boolean offerIfArchiving(String mode) throws JobFailed, IOException {
    if (!placed.isEmpty() && server.setting("archive_mode").equals(mode)) {
      for (Path history : placed) {
        archive.offer(name(history));
      }
      return true;
    }
    return false;
  }

  private Path history(TimelineId timeline) {
    return server.layout().wal().resolve(TimelineHistory.fileName(timeline));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
