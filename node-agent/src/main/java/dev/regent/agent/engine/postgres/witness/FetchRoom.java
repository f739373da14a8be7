package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.archive.HeldSegments;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.Slots;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.Room;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the witness's WAL a standby fetches at once, and removes replayed WAL to make
 * room.
 */
record FetchRoom(ServerContext server, WalFiles wal) {
  private static final Logger LOG = LoggerFactory.getLogger(FetchRoom.class);

  /** The free space that a promotion needs. */
  private static final long RESERVE_BYTES = 32 << 20;

  private static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(10);
  private static final String TIMED_OUT = "57014";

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
    Lsn redo = restartpoint();
    List<String> ofPeers =
        server.peers().now().stream().map(peer -> PostgresSettings.slotOf(peer.node())).toList();
    for (String slot : slotsBefore(redo)) {
      if (ofPeers.contains(slot)) {
        giveUp(slot);
      }
    }
    removeReplayed(redo);
    if (batchBytes() == 0) {
      for (String slot : slotsBefore(redo)) {
        LOG.warn("Giving up the WAL of replication slot {} to make room for the witness's", slot);
        giveUp(slot);
      }
      removeReplayed(redo);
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

  /**
   * Makes a restartpoint, however long that takes, and returns the start of the segment that
   * contains its redo LSN.
   */
  private Lsn restartpoint() throws JobFailed {
    while (true) {
      try {
        server.sql().runWithin(CHECKPOINT_WAIT, "CHECKPOINT");
        return segmentOf(server.lsn("(pg_control_checkpoint()).redo_lsn"));
      } catch (JobFailed.Sql failed) {
        if (!failed.state().equals(TIMED_OUT)) {
          throw failed;
        }
        // The restartpoint continues after the timeout. The pause lets this thread notice that its
        // job was canceled.
        Waits.pause(Duration.ofMillis(1));
      }
    }
  }

  /**
   * Returns the inactive replication slots that retain WAL before a position. Slots that PostgreSQL
   * synchronizes are left out, because a standby cannot drop them.
   */
  private List<String> slotsBefore(Lsn position) throws JobFailed {
    return server
        .sql()
        .rows(
            "SELECT slot_name FROM pg_replication_slots WHERE NOT active AND restart_lsn < ?"
                + " AND to_json(pg_replication_slots) ->> 'synced' IS DISTINCT FROM 'true'",
            position)
        .stream()
        .map(List::getFirst)
        .toList();
  }

  /**
   * Releases the WAL that a replication slot retains, by dropping the slot. A physical slot is then
   * created again. It is not just advanced, because that might not survive the next restart.
   */
  private void giveUp(String slot) throws JobFailed {
    String type =
        server
            .sql()
            .value(
                "SELECT slot_type, pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                    + " WHERE slot_name = ?",
                slot);
    if (type.equals("physical")) {
      Slots.ensure(server.sql(), slot);
    }
  }

  /**
   * Deletes the segments that neither recovery nor a replication slot needs. This cannot be left to
   * PostgreSQL, which would keep {@code wal_keep_size} of them, and removes nothing until it has
   * replayed another checkpoint record.
   */
  private void removeReplayed(Lsn redo) throws JobFailed, IOException {
    String oldest =
        server
            .sql()
            .value("SELECT least(min(restart_lsn), ?::pg_lsn) FROM pg_replication_slots", redo);
    Lsn limit = segmentOf(Lsn.parse(oldest));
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

  private Lsn segmentOf(Lsn position) {
    return position.roundDown(wal.segmentBytes());
  }
}
