package dev.regent.agent.postgres.archive;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.postgres.wal.ArchiveStatus;
import dev.regent.agent.postgres.wal.FlushPosition;
import dev.regent.agent.postgres.wal.TimelineHistory;
import dev.regent.agent.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How far the primary's archive is, as a standby saw it last.
 *
 * <p>With {@code archive_mode = on} a standby counts each segment that it receives as archived, and
 * would as the new primary leave out what the old one took along: a restore ends at such a gap. So
 * it notes this beside its data directory, and archives what came after.
 *
 * <p>Source: XLogWalRcvClose in walreceiver.c; the same in 13 to 18.
 */
public record ArchivePosition(ServerContext server) {
  private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
  private static final int HEXADECIMAL = 16;

  /** Only a segment of its own timeline: those before it may be archived late, newest first. */
  private static final String QUERY =
      "SELECT coalesce(max(last_archived_wal), '') FROM pg_stat_archiver"
          + " WHERE left(last_archived_wal, 8) = left(pg_walfile_name(pg_current_wal_lsn()), 8)";

  /** On a standby, with a session of its primary. */
  public void note(SqlSession primary) throws JobFailed, IOException {
    String last = primary.value(QUERY);
    if (SEGMENT.matcher(last).matches()) {
      server.files().replaceIfDifferent(server.layout().archivedNote(), last + "\n");
    } else if (!server.files().exists(server.layout().archivedNote())) {
      noteBeforeOldestWaiting(primary);
    }
  }

  /** A primary that has archived nothing on its timeline still needs a successor to catch up. */
  private void noteBeforeOldestWaiting(SqlSession primary) throws JobFailed, IOException {
    for (List<String> row :
        primary.rows(
            "SELECT least(min(left(name, 24)), pg_walfile_name(pg_current_wal_lsn()))"
                + " FROM pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'"
                + " HAVING current_setting('archive_mode') = 'on'")) {
      WalFiles wal = new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(primary));
      long before = endOfNext(row.getFirst(), wal.segmentBytes()).value() - 3 * wal.segmentBytes();
      server
          .files()
          .replaceIfDifferent(
              server.layout().archivedNote(),
              wal.segmentName(TimelineId.NONE, new Lsn(before)) + "\n");
    }
  }

  /** On a primary that has archived all that came after. */
  void forget() throws IOException {
    server.files().delete(server.layout().archivedNote());
  }

  /**
   * On a new primary: the whole segments of the timelines before its own of which nobody knows
   * whether they are archived, newest first. The archiver has none of those timelines afterwards.
   */
  List<String> unknown(SqlSession own, ArchiveStatus archive) throws JobFailed, IOException {
    List<String> unknown = new ArrayList<>();
    Optional<String> last =
        server
            .files()
            .read(server.layout().archivedNote())
            .map(String::strip)
            .filter(SEGMENT.asMatchPredicate());
    TimelineHistory history =
        new FlushPosition(server.layout()).history(FlushPosition.identify(own).timeline());
    if (last.isEmpty() || history.begin().isEmpty()) {
      return unknown;
    }
    WalFiles wal = new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(own));
    String timeline = "%08X".formatted(history.timeline().number());
    for (String waiting : archive.waitingSegments()) {
      if (!waiting.startsWith(timeline)) {
        archive.settle(waiting);
      }
    }
    Lsn end = endOfNext(last.get(), wal.segmentBytes());
    while (history.begin().get().isAtLeast(end)) {
      String name = wal.segmentName(history.ownerOf(end), new Lsn(end.value() - 1));
      if (server.files().exists(wal.directory().resolve(name))) {
        unknown.addFirst(name);
      }
      end = new Lsn(end.value() + wal.segmentBytes());
    }
    return unknown;
  }

  private static Lsn endOfNext(String segment, long segmentBytes) {
    long log = Long.parseLong(segment.substring(8, 16), HEXADECIMAL);
    long number = Long.parseLong(segment.substring(16), HEXADECIMAL);
    return new Lsn((log << 32) + (number + 2) * segmentBytes);
  }
}
