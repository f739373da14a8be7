package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Gives a restored copy the WAL segments that contain a fork under the older timeline's name too.
 *
 * <p>Recovery fetches such a segment from the newer timeline. If it then ends before the fork,
 * PostgreSQL looks for the records of prepared transactions under the older name, and exits if that
 * file is missing. The two files are the same up to the fork.
 */
record ForkedSegments(ServerContext server) {

  /** Returns whether a file was missing. The files are never archived. */
  boolean provide(TimelineId followed) throws JobFailed, IOException {
    TimelineHistory history = new FlushPosition(server.layout()).history(followed);
    if (history.forks().isEmpty()) {
      return false;
    }
    WalFiles wal = new WalFiles(server.layout().wal(), ControlFile.read(server).segmentBytes());
    boolean wasMissing = false;
    for (WalPosition fork : history.lineage()) {
      Lsn end = new Lsn(fork.lsn().roundDown(wal.segmentBytes()).value() + wal.segmentBytes());
      Path newer = wal.directory().resolve(wal.segmentName(history.ownerOf(end), fork.lsn()));
      String older = wal.segmentName(fork.timeline(), fork.lsn());
      if (server.files().exists(newer) && !server.files().exists(newer.resolveSibling(older))) {
        new ArchiveStatus(wal.directory(), server.files()).settle(older);
        server.files().copy(newer, newer.resolveSibling(older));
        wasMissing = true;
      }
    }
    return wasMissing;
  }
}
