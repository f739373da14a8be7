package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far the primary has archived its WAL, as a standby last saw it.
 *
 * <p>With {@code archive_mode = on}, a standby marks each segment that it receives as archived.
 * After its promotion it would skip the segments that the old primary had not archived, and a
 * restore would end at that gap. The standby therefore records the primary's position in a file
 * beside its data directory. Once it is promoted, it archives all WAL after that position.
 *
 * <p>Source: XLogWalRcvClose in walreceiver.c; the same in 13 to 18.
 */
public record ArchivePosition(ServerContext server) {

  /**
   * Selects the last archived segment of the current timeline. Segments of earlier timelines are
   * ignored, because they may be archived in any order.
   */
  private static final String QUERY =
      "SELECT coalesce(max(last_archived_wal), ''), current_setting('archive_mode')"
          + " FROM pg_stat_archiver"
          + " WHERE left(last_archived_wal, 8) = left(pg_walfile_name(pg_current_wal_lsn()), 8)";

  /** Records the position on a standby, using a session to its primary. */
  public void note(SqlSession primary) throws JobFailed, IOException {
    List<String> row = primary.row(QUERY);
    String last = row.getFirst();
    boolean isNoted = server.files().exists(server.layout().archivedNote());
    if (row.getLast().equals("off")) {
      if (isNoted) {
        forget();
      }
    } else if (WalFiles.isSegment(last)) {
      server.files().replaceIfDifferent(server.layout().archivedNote(), last + "\n");
    } else if (!isNoted || last.endsWith(".backup")) {
      noteBeforeOldestWaiting(primary);
    }
  }

  /**
   * Returns the start of the first segment that this standby would have to archive after a
   * promotion. With {@code archive_mode = always}, PostgreSQL keeps track of that itself.
   */
  public Optional<Lsn> firstUnarchived(SqlSession own) throws JobFailed, IOException {
    if (!own.constant("SHOW archive_mode").equals("on")) {
      return Optional.empty();
    }
    String last = server.files().read(server.layout().archivedNote()).orElse("").strip();
    if (!WalFiles.isSegment(last)) {
      return Optional.empty();
    }
    long segmentBytes = FlushPosition.segmentBytes(own);
    return Optional.of(new Lsn(WalFiles.startOf(last, segmentBytes).value() + segmentBytes));
  }

  /**
   * Records the position just before the primary's oldest unarchived segment. This covers a primary
   * that has archived nothing on its timeline yet, whose successor must still archive the backlog.
   * It also covers one whose last archived file is the history file of a base backup.
   */
  private void noteBeforeOldestWaiting(SqlSession primary) throws JobFailed, IOException {
    for (List<String> row :
        primary.rows(
            "SELECT least(min(left(name, 24)), pg_walfile_name(pg_current_wal_lsn()))"
                + " FROM pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'"
                + " HAVING current_setting('archive_mode') = 'on'")) {
      WalFiles wal = new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(primary));
      long before =
          WalFiles.startOf(row.getFirst(), wal.segmentBytes()).value() - wal.segmentBytes();
      server
          .files()
          .replaceIfDifferent(
              server.layout().archivedNote(),
              wal.segmentName(TimelineId.NONE, new Lsn(before)) + "\n");
    }
  }

  /**
   * Deletes the recorded position. A new primary calls this once {@link UnarchivedWal} has saved
   * all files after that position outside the data directory, from where they will be archived.
   */
  void forget() throws IOException {
    server.files().delete(server.layout().archivedNote());
  }

  /** Returns the files in a new primary's pg_wal that earlier primaries may not have archived. */
  List<String> unknown(SqlSession own) throws JobFailed, IOException {
    String last = server.files().read(server.layout().archivedNote()).orElse("").strip();
    TimelineHistory history = TimelineHistory.ofPrimary(own);
    if (!WalFiles.isSegment(last) || history.forks().isEmpty()) {
      return List.of();
    }
    long segmentBytes = FlushPosition.segmentBytes(own);
    Lsn next = new Lsn(WalFiles.startOf(last, segmentBytes).value() + segmentBytes);
    // The archiver takes the history file of a timeline before its segments, so the history files
    // up to the timeline of the last archived segment are in the archive too.
    TimelineId archived = WalFiles.timelineOf(last);
    if (archived.equals(TimelineId.NONE)) {
      archived = history.ownerOf(next);
    }
    TimelineId parent = history.lineage().getLast().timeline();
    ArchiveStatus status = new ArchiveStatus(server.layout().wal(), server.files());
    List<String> unknown = new ArrayList<>();
    for (Path file : server.files().list(status.wal())) {
      String name = UnarchivedWal.name(file);
      if (WalFiles.isReadByRecovery(name) && WalFiles.timelineOf(name).compareTo(parent) <= 0) {
        // A segment without a .done marker is included wherever it lies. A base backup leaves such
        // a segment. If it were left to PostgreSQL, the archiver would eventually archive it again,
        // and get stuck if the archive refuses a second copy.
        boolean isUnknown =
            WalFiles.isSegment(name)
                ? WalFiles.startOf(name, segmentBytes).isAtLeast(next) || !status.isDone(name)
                : WalFiles.timelineOf(name).compareTo(archived) > 0 || status.isWaiting(name);
        if (isUnknown && history.inherits(server.files(), file)) {
          unknown.add(name);
        }
      }
    }
    return List.copyOf(unknown);
  }
}
