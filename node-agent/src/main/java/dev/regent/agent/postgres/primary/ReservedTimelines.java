package dev.regent.agent.postgres.primary;

import dev.regent.agent.postgres.archive.ArchiveMonitor;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.ArchiveStatus;
import dev.regent.agent.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes PostgreSQL take the timeline that the ledger reserved (S5): it takes the first number above
 * its own of which it finds no history file, so each number below the reserved one gets an empty
 * one.
 *
 * <p>A restore looks for its newest timeline in the archive in the same way, and ends at the first
 * number that is missing there. So where WAL is archived, the skipped numbers are archived too, and
 * before the history that follows them; but never while the promotion may yet be aborted, since a
 * restore whose newest history is an empty one does not end.
 */
public final class ReservedTimelines {
  private final ServerContext server;
  private final ArchiveStatus archive;
  private final List<Path> placed = new ArrayList<>();

  ReservedTimelines(ServerContext server) {
    this.server = server;
    this.archive = new ArchiveStatus(server.layout().wal(), server.files());
  }

  /** Leaves {@code wanted} as the first free number above {@code current}. */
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
    // The archiver begins only after the promotion.
    offerIfArchiving("on");
  }

  /** The promotion was aborted: nothing is reserved any more. */
  void release() throws IOException {
    for (Path history : placed.reversed()) {
      archive.withdraw(name(history));
      server.files().delete(history);
    }
  }

  /** The server was promoted. Followers fetch every history between their timeline and its own. */
  void keep() throws JobFailed, IOException {
    // This archiver was at work all the time.
    if (offerIfArchiving("always")) {
      ArchiveMonitor.wakeArchiver(server, server.sql());
    }
    if (!placed.isEmpty()) {
      server.files().syncDirectoryOf(placed.getFirst());
    }
  }

  private boolean offerIfArchiving(String mode) throws JobFailed, IOException {
    if (!placed.isEmpty() && server.sql().value("SHOW archive_mode").equals(mode)) {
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
