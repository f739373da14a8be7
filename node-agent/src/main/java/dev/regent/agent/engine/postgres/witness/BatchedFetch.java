package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.archive.HeldSegments;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.engine.witness.store.Frame;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.Step;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads, verifies and replays the WAL of the witness's WAL store, in batches that fit on the
 * standby's volume (N5). Every batch but the last ends at a segment boundary. After any failure,
 * the standby therefore still has a prefix of the same history, from which the next attempt
 * continues.
 */
final class BatchedFetch {
  private static final Logger LOG = LoggerFactory.getLogger(BatchedFetch.class);

  /**
   * A fetch up to this size is done in one step, if it fits on the volume. A larger fetch protects
   * its segments from removal until they can be archived ({@link HeldSegments}). A small one need
   * not, because it takes only a moment, and {@code wal_keep_size} retains its segments.
   */
  private static final long SMALL_BYTES = 64 << 20;

  private final ServerContext server;
  private final Starter starter;
  private final Source source;
  private final Lineage lineage;
  private final WalFiles wal;
  private boolean holdsForArchive;
  private volatile Lsn downloaded = Lsn.ZERO;
  private volatile Lsn replayed = Lsn.ZERO;

  /**
   * The store to fetch from, whose WAL reaches from {@code start} to {@code end}. It has been
   * sealed, so that the old primary can no longer add to it (N3).
   */
  record Source(
      StoreConnection store, WalCipher cipher, HistoryFile history, Lsn start, WalPosition end) {}

  BatchedFetch(Starter starter, Source source) throws JobFailed, IOException {
    this.server = starter.server();
    this.starter = starter;
    this.source = source;
    this.lineage = source.history().lineage();
    this.wal =
        new WalFiles(
            server.layout().wal(),
            server.isStarting()
                ? ControlFile.read(server).segmentBytes()
                : FlushPosition.segmentBytes(server.sql()));
  }

  /**
   * Fetches and replays the WAL after {@code own}, the end of the standby's last whole record.
   * Returns when PostgreSQL has replayed the store's last whole record.
   */
  void run(Lsn own) throws JobFailed, IOException {
    FetchedSegments.deleteDrafts(server.layout());
    Lsn from = startFor(own);
    if (left(from) > Math.min(SMALL_BYTES, new FetchRoom(starter, wal).batchBytes())) {
      runInBatches(from);
      return;
    }
    try (var segments = new FetchedSegments(server.layout(), wal, source.history())) {
      download(segments, from, source.end());
      replay(segments, source.end());
    }
  }

  private void runInBatches(Lsn first) throws JobFailed, IOException {
    source.store().close();
    downloaded = first;
    replayed = first;
    try (var _ = server.copying().as(Step.Kind.FETCH).of(() -> doneSince(first), left(first))) {
      // Wait until the server has replayed the WAL that it has, because the replay of an earlier
      // attempt may still be running.
      starter.startAlone();
      Lsn from = startFor(server.end().lsn());
      new HeldSegments(server).begin();
      holdsForArchive = !server.setting("archive_mode").equals("off");
      holdBefore(from);
      do {
        long bytes = new FetchRoom(starter, wal).makeFor(left(from));
        WalPosition end = bytes < left(from) ? endAt(new Lsn(from.value() + bytes)) : source.end();
        LOG.info("Fetching the witness's WAL from {} to {}, of {}", from, end, source.end());
        runBatch(from, end);
        from = end.lsn();
      } while (left(from) > 0);
    }
  }

  private void runBatch(Lsn from, WalPosition end) throws JobFailed, IOException {
    try (var segments = new FetchedSegments(server.layout(), wal, source.history())) {
      try (var _ = source.store()) {
        download(segments, from, end);
      } catch (IOException failed) {
        // The whole segments that have arrived are replayed anyway. Otherwise a network link that
        // fails now and then could keep a large batch from ever being completed.
        WalPosition arrived = endAt(segmentOf(downloaded));
        if (!Thread.currentThread().isInterrupted() && isNew(from, arrived)) {
          replay(segments, arrived);
        }
        throw failed;
      }
      replay(segments, end);
    }
  }

  /**
   * Returns whether the WAL up to {@code end} includes any that pg_wal lacks. A replay restarts the
   * server, which must not happen at each attempt if the download always fails at the same place.
   */
  private boolean isNew(Lsn from, WalPosition end) throws IOException {
    Lsn lastByte = new Lsn(end.lsn().value() - 1);
    return !from.isAtLeast(end.lsn()) && !wal.hasPageAt(server.files(), lineage.at(lastByte));
  }

  /**
   * Returns the start of the first segment to fetch. The standby's last whole record, which ends at
   * {@code own}, may end before the store begins. That is no gap if the standby also has the WAL in
   * between, which is the first part of a long record.
   */
  private Lsn startFor(Lsn own) throws IOException {
    if (own.isAtLeast(source.start())) {
      return segmentOf(own);
    }
    if (!wal.hasPageAt(server.files(), lineage.at(new Lsn(source.start().value() - 1)))) {
      throw new IOException(
          "its WAL begins at %s, but this node's ends at %s".formatted(source.start(), own));
    }
    return source.start();
  }

  private void download(FetchedSegments segments, Lsn from, WalPosition end) throws IOException {
    downloaded = from;
    source.store().client().read(from);
    while (!downloaded.isAtLeast(end.lsn())) {
      Frame frame =
          source
              .store()
              .client()
              .next()
              .orElseThrow(() -> new IOException("its WAL ends before " + source.end()));
      byte[] bytes =
          source
              .cipher()
              .decrypt(frame)
              .orElseThrow(
                  () -> new IOException("its WAL at %s has been altered".formatted(frame.start())));
      Lsn next = segments.add(downloaded, frame.start(), bytes, end);
      downloaded = next;
    }
    segments.finish();
  }

  /**
   * Stops the server, installs the segments, and starts the server to replay them. A running server
   * could recycle an old segment over a fetched one, and would misreport its position.
   */
  private void replay(FetchedSegments segments, WalPosition end) throws JobFailed, IOException {
    FastShutdown.stopOrKill(server);
    segments.install(end.timeline());
    holdBefore(segmentOf(end.lsn()));
    starter.startAlone();
    Lsn whole = new FlushPosition(server.layout()).wholeEnd(wal.segmentBytes(), end);
    Lsn reached = server.isStarting() ? server.end().lsn() : server.replayed();
    if (!reached.isAtLeast(whole)) {
      throw new IOException(
          "PostgreSQL stopped replaying at %s, before %s; see %s"
              .formatted(reached, whole, server.settings().logFile()));
    }
  }

  /**
   * If archiving is on, keeps for the archive those segments of the store's history that end at or
   * before a position (D3).
   */
  private void holdBefore(Lsn limit) throws IOException {
    if (!holdsForArchive) {
      return;
    }
    List<String> segments =
        server.files().list(wal.directory()).stream()
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> WalFiles.isSegment(name) && isInHistoryBefore(name, limit))
            .toList();
    new HeldSegments(server).hold(segments);
  }

  private boolean isInHistoryBefore(String segment, Lsn limit) {
    Lsn end = new Lsn(WalFiles.startOf(segment, wal.segmentBytes()).value() + wal.segmentBytes());
    return limit.isAtLeast(end) && endAt(end).timeline().equals(WalFiles.timelineOf(segment));
  }

  /** Returns the progress for the status, in which the download and the replay count half each. */
  private long doneSince(Lsn first) {
    try (SqlSession session = server.sessions().fresh()) {
      Lsn now = Lsn.parse(session.value("SELECT coalesce(pg_last_wal_replay_lsn(), '0/0')"));
      replayed = now.isAtLeast(replayed) ? now : replayed;
    } catch (JobFailed restarting) {
      LOG.debug("Cannot ask for the replay position: {}", restarting.getMessage());
    }
    return (downloaded.bytesSince(first) + replayed.bytesSince(first)) / 2;
  }

  private long left(Lsn from) {
    return source.end().lsn().bytesSince(from);
  }

  /** Returns a position together with the timeline of the byte before it. */
  private WalPosition endAt(Lsn end) {
    return new WalPosition(lineage.at(new Lsn(end.value() - 1)).timeline(), end);
  }

  private Lsn segmentOf(Lsn position) {
    return position.roundDown(wal.segmentBytes());
  }
}
