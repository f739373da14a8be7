package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.archive.HeldSegments;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.Room;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the witness's WAL a standby fetches at once, and removes replayed WAL to make
 * room.
 */
record FetchRoom(Starter starter, WalFiles wal) {
  private static final Logger LOG = LoggerFactory.getLogger(FetchRoom.class);

  /** The free space that a promotion needs. */
  private static final long RESERVE_BYTES = 32 << 20;

  /**
   * Returns the size of a batch in bytes, rounded down to whole segments. A batch takes at most
   * half of the free space, which leaves the other half for the tables to grow during replay.
   * Regent stops client writes when the free space falls below a threshold, so a batch also leaves
   * that much free, unless not even one segment would then fit.
   */
  long batchBytes() {
    long half = Volumes.room(wal.directory(), RESERVE_BYTES) / 2;
    long harmless = Room.beforeStop(wal.directory());
    return (harmless < wal.segmentBytes() ? half : Math.min(half, harmless)) & -wal.segmentBytes();
  }

  /**
   * Returns the size of the next batch. If {@code wanted} bytes do not fit, replayed WAL is removed
   * first, including what the other data nodes' inactive replication slots retain. If not even one
   * segment fits after that, the remaining inactive slots give up their WAL too.
   */
  long makeFor(long wanted) throws JobFailed, IOException {
    if (batchBytes() >= wanted) {
      return batchBytes();
    }
    if (server().isStarting()) {
      removeReplayed(new NeededWal.ByFiles(server()));
      starter.startAlone();
    } else {
      removeReplayed(new NeededWal.BySql(server()));
    }
    // Room for one segment is enough to go on. Replay may reach the next checkpoint record one
    // segment at a time, and more WAL can be removed after that.
    if (Volumes.room(wal.directory(), RESERVE_BYTES) < wal.segmentBytes()) {
      throw new IOException(
          ("the volume of %s has no room for more WAL, although all that recovery no longer needs"
                  + " has been removed; free some space there, and the fetch will continue")
              .formatted(wal.directory()));
    }
    return Math.max(wal.segmentBytes(), batchBytes());
  }

  private void removeReplayed(NeededWal needed) throws JobFailed, IOException {
    Lsn redo = segmentOf(needed.restartpoint());
    List<String> ofPeers =
        server().peers().now().stream().map(peer -> PostgresSettings.slotOf(peer.node())).toList();
    for (String slot : needed.slotsBefore(redo)) {
      if (ofPeers.contains(slot)) {
        needed.giveUp(slot);
      }
    }
    removeBefore(needed.oldest(redo));
    if (batchBytes() == 0) {
      for (String slot : needed.slotsBefore(redo)) {
        LOG.warn("Giving up the WAL of replication slot {} to make room for the witness's", slot);
        needed.giveUp(slot);
      }
      removeBefore(needed.oldest(redo));
    }
  }

  /**
   * Deletes the segments that neither recovery nor a replication slot needs. This cannot be left to
   * PostgreSQL, which would keep {@code wal_keep_size} of them, and removes nothing until it has
   * replayed another checkpoint record.
   */
  private void removeBefore(Lsn needed) throws JobFailed, IOException {
    ServerContext server = server();
    Lsn limit = segmentOf(needed);
    new HeldSegments(server).release(limit, wal.segmentBytes());
    ArchiveStatus status = new ArchiveStatus(wal.directory(), server.files());
    for (Path file : server.files().list(wal.directory())) {
      String name = String.valueOf(file.getFileName());
      if (WalFiles.isSegment(name)
          && !WalFiles.startOf(name, wal.segmentBytes()).isAtLeast(limit)) {
        server.files().deleteUnsynced(file);
        status.withdraw(name);
        server.files().deleteUnsynced(status.directory().resolve(name + ".done"));
      }
    }
  }

  private ServerContext server() {
    return starter.server();
  }

  private Lsn segmentOf(Lsn position) {
    return position.roundDown(wal.segmentBytes());
  }
}
