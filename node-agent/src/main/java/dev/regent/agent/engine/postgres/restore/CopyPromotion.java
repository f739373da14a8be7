package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Ends the recovery of a {@link RestoredCopy} on a timeline of its own. No later start can then
 * replay the WAL that follows the target (B2).
 */
record CopyPromotion(Layout live, ArchiveFetcher fetcher, CopyReplay replay) {

  void promote(TimelineId timeline, Lsn position) throws JobFailed, IOException {
    CopyServer process = replay.process();
    for (int number = 2; number < timeline.number(); number++) {
      provideHistory(new TimelineId(number));
    }
    process.endRecovery(position);
    String segment =
        process.sql().rows("SELECT pg_walfile_name(pg_current_wal_lsn())").getFirst().getFirst();
    int actual = Integer.parseInt(segment, 0, 8, 16);
    if (actual != timeline.number()) {
      throw RestoredCopy.failed(
          "the copy took timeline %d instead of %s; another server may be archiving into the"
                  .formatted(actual, timeline)
              + " repository");
    }
    process.sql().run(new Roles(server().settings().secrets()).ensured());
  }

  /**
   * Puts a timeline's history file into the copy's pg_wal, and queues it for archiving. Every
   * timeline below the wanted one needs such a file, because PostgreSQL promotes onto the first
   * timeline that has none, and because standbys ask for all earlier files. If neither the live
   * server nor the archive has the file, an empty one is written, which stands for a timeline
   * number that was never used.
   */
  private void provideHistory(TimelineId timeline) throws JobFailed, IOException {
    String name = TimelineHistory.fileName(timeline);
    Path file = server().layout().wal().resolve(name);
    Path known = live.wal().resolve(name);
    if (files().exists(file)) {
      return;
    }
    if (files().exists(known) && files().size(known) > 0) {
      files().copy(known, file);
    } else if (!fetcher.fetch(name, file)) {
      files().write(file, "");
    }
    archive().offer(name);
  }

  /**
   * Shuts the promoted copy down, and queues the history file and the completed WAL segments of its
   * new timeline for archiving. They are archived later, when the copy runs as the primary.
   */
  void finish() throws JobFailed, IOException {
    replay.process().stop();
    ControlFile control = ControlFile.read(server());
    if (!control.state().equals(ControlFile.SHUT_DOWN)) {
      throw RestoredCopy.failed(
          "the copy did not shut down cleanly; see " + replay.process().log());
    }
    archive().offer(TimelineHistory.fileName(control.timeline()));
    WalFiles wal = new WalFiles(server().layout().wal(), control.segmentBytes());
    String unfinished = wal.segmentName(control.timeline(), control.checkpoint());
    for (Path segment : wal.segmentsFrom(files(), control.timeline(), Lsn.ZERO)) {
      if (segment.getFileName().toString().compareTo(unfinished) < 0) {
        archive().offer(segment.getFileName().toString());
      }
    }
    DataDirectory.of(server()).mark(server().layout().data());
  }

  private ArchiveStatus archive() {
    return new ArchiveStatus(server().layout().wal(), files());
  }

  private ServerContext server() {
    return replay.server();
  }

  private PostgresFiles files() {
    return server().files();
  }
}
