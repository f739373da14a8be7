package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.ArchiveSupply;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.SegmentHeader;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a standby can get all the WAL that it needs, by sending the primary the same
 * requests as the standby's WAL receiver would.
 *
 * <p>A WAL sender reads the last segment of a timeline from the file of the next timeline. With
 * archiving on, a second promotion in the same segment renames that file to {@code .partial}, and
 * the WAL sender then reports that the segment has been removed. The file of the newest timeline
 * has the same WAL, and recovery prefers it, so this class fetches that file into the standby's
 * pg_wal.
 *
 * <p>Source: WalSndSegmentOpen in walsender.c, and XLogFileReadAnyTLI in xlogrecovery.c.
 *
 * @param flushed the end of the primary's WAL
 */
record WalSupply(
    ServerContext server, UpstreamServer upstream, TimelineHistory history, Lsn flushed) {
  private static final Logger LOG = LoggerFactory.getLogger(WalSupply.class);

  /**
   * The temporary name of a segment that is being fetched. PostgreSQL ignores a file with this
   * name, and removes it after a crash.
   */
  private static final String DRAFT = "xlogtemp.0";

  private static final int PADDING_BYTES = 1 << 16;

  static WalSupply of(ServerContext server, UpstreamServer upstream) throws JobFailed {
    return new WalSupply(server, upstream, upstream.history(), upstream.flushed());
  }

  /**
   * Returns whether a standby can get the WAL from this position on, which must be in the primary's
   * history. A segment that the primary refuses to send is fetched from a newer timeline if
   * possible.
   */
  boolean ensureFrom(Lsn from) throws JobFailed, IOException {
    for (WalPosition request : requests(from)) {
      if (!isBeingWritten(request)
          && !upstream.request(request).isServed()
          && !fetchNewest(request)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Lets a server that is not consistent yet read the WAL from this position on from the archive,
   * and returns whether the archive may have it.
   */
  boolean useArchive(Lsn from) throws JobFailed, IOException {
    boolean isOpen = archive().open(from);
    if (isOpen) {
      prepareForArchive();
    }
    return isOpen;
  }

  /**
   * Lets a running standby read the WAL from this position on from the archive, and returns whether
   * the archive has it. The standby may be stopped afterwards.
   */
  boolean catchUpFromArchive(Lsn from) throws JobFailed, IOException {
    return archive().delivers(from) && useArchive(from);
  }

  private ArchiveSupply archive() {
    return new ArchiveSupply(server, upstream.session(), history);
  }

  /** Fetches the history files from the primary, because the archive never supplies one (A3). */
  private void prepareForArchive() throws JobFailed, IOException {
    if (new ArchiveGate(server).needsRestart()) {
      var _ = new PatientShutdown(server).stopOrKill();
    }
    fetchHistories(history.timeline());
  }

  /** Returns the start of the first segment, from this position on, that pg_wal lacks here. */
  Lsn firstMissing(Lsn from) throws JobFailed, IOException {
    Lsn segment = startOf(from);
    while (isHere(newest(segment))) {
      segment = endOf(segment);
    }
    return segment;
  }

  /**
   * Returns the segments to ask the primary for: the first segment that the standby needs, and each
   * segment in which a later timeline forks off.
   */
  private List<WalPosition> requests(Lsn from) throws JobFailed {
    List<WalPosition> requests = new ArrayList<>();
    if (!from.isAtLeast(flushed)) {
      requests.add(new WalPosition(history.ownerOf(new Lsn(from.value() + 1)), startOf(from)));
    }
    for (WalPosition fork : history.lineage()) {
      if (!from.isAtLeast(fork.lsn()) && !startOf(fork.lsn()).equals(fork.lsn())) {
        requests.add(new WalPosition(fork.timeline(), startOf(fork.lsn())));
      }
    }
    return requests.stream().distinct().toList();
  }

  /**
   * Returns whether the primary is still writing the file from which it would answer this request.
   * The file then certainly exists, so the request need not be sent, which saves time during a role
   * change.
   */
  private boolean isBeingWritten(WalPosition request) throws JobFailed {
    List<WalPosition> forks = history.lineage();
    return request.lsn().equals(startOf(flushed))
        && (request.timeline().equals(history.timeline())
            || request.timeline().equals(forks.getLast().timeline()));
  }

  /**
   * Fetches a newer timeline's file for a segment that the primary has refused, and returns whether
   * pg_wal has that file afterwards.
   */
  private boolean fetchNewest(WalPosition refused) throws JobFailed, IOException {
    WalPosition segment = newest(refused.lsn());
    return !segment.equals(refused) && (isHere(segment) || fetch(segment));
  }

  private boolean fetch(WalPosition segment) throws JobFailed, IOException {
    PostgresFiles files = server.files();
    Path draft = server.layout().wal().resolve(DRAFT);
    files.write(draft, "");
    try {
      if (!download(segment, draft)) {
        return false;
      }
      // The history files are fetched first. Without its timeline's history file, the segment would
      // make this node's WAL position look newer than it is when a failover compares the standbys
      // (S2).
      fetchHistories(segment.timeline());
      markAsArchived(fileOf(segment));
      files.rename(draft, fileOf(segment));
    } finally {
      files.deleteUnsynced(draft);
    }
    LOG.info(
        "Fetched WAL segment {}, because {} does not send that WAL on the earlier timeline",
        fileOf(segment).getFileName(),
        upstream.upstream().node());
    return true;
  }

  private boolean download(WalPosition segment, Path draft) throws JobFailed, IOException {
    long size = segmentBytes();
    try (FileChannel file = server.files().open(draft, StandardOpenOption.WRITE)) {
      long written = Math.min(size, flushed.bytesSince(segment.lsn()));
      if (!upstream.request(segment).copyTo(file, written)) {
        return false;
      }
      while (written < size) {
        written += file.write(ByteBuffer.allocate((int) Math.min(PADDING_BYTES, size - written)));
      }
      file.force(true);
      return true;
    }
  }

  /**
   * Fetches the missing timeline history files, the newest first. For a timeline number that a
   * promotion has skipped, the history file is empty. In any other order, an interruption could
   * leave such an empty file as the newest one, and recovery would then hang.
   */
  private void fetchHistories(TimelineId newest) throws JobFailed, IOException {
    for (int number = newest.number(); number > 1; number--) {
      String name = TimelineHistory.fileName(new TimelineId(number));
      Path file = server.layout().wal().resolve(name);
      if (server.files().notExists(file)) {
        String text =
            upstream.session().value("SELECT pg_read_file(?, 0, 1000000, true)", "pg_wal/" + name);
        markAsArchived(file);
        server.files().write(file, text);
      }
    }
  }

  /** Marks a fetched file as archived, as a WAL receiver would, because the primary archives it. */
  private void markAsArchived(Path file) throws IOException {
    ArchiveStatus status = new ArchiveStatus(server.layout().wal(), server.files());
    String name = String.valueOf(file.getFileName());
    if (!status.isDone(name)) {
      // A restored backup can lack this directory until PostgreSQL has started.
      server.files().makeDirectory(status.directory());
      status.settle(name);
    }
  }

  /**
   * Returns the segment's position on the newest timeline that contains part of it. Recovery reads
   * that timeline's file.
   */
  private WalPosition newest(Lsn segment) throws JobFailed {
    return new WalPosition(history.ownerOf(endOf(segment)), segment);
  }

  private boolean isHere(WalPosition segment) throws JobFailed, IOException {
    Path file = fileOf(segment);
    return server.files().exists(file) && SegmentHeader.of(server.files(), file).isPresent();
  }

  private Path fileOf(WalPosition segment) throws JobFailed {
    WalFiles wal = new WalFiles(server.layout().wal(), segmentBytes());
    return wal.directory().resolve(wal.segmentName(segment.timeline(), segment.lsn()));
  }

  private Lsn startOf(Lsn position) throws JobFailed {
    return position.roundDown(segmentBytes());
  }

  private Lsn endOf(Lsn segment) throws JobFailed {
    return new Lsn(segment.value() + segmentBytes());
  }

  private long segmentBytes() throws JobFailed {
    return FlushPosition.segmentBytes(upstream.session());
  }
}
