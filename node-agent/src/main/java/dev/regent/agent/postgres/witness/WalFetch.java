package dev.regent.agent.postgres.witness;

import dev.regent.agent.engine.Job;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.recovery.Starter;
import dev.regent.agent.postgres.server.FastShutdown;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.FlushPosition;
import dev.regent.agent.witness.core.Lineage;
import dev.regent.agent.witness.core.StoreRules;
import dev.regent.agent.witness.store.Contents;
import dev.regent.agent.witness.store.Frame;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a standby the WAL that only the witness has (N5). All of it is verified before any of it is
 * put into pg_wal, and PostgreSQL's replay position is the proof that there was no gap.
 */
record WalFetch(ServerContext server, StoreConnection store, Starter starter) {
  private static final Logger LOG = LoggerFactory.getLogger(WalFetch.class);

  void run(Job.FetchWal job, StoreKeys keys) throws JobFailed, IOException {
    Contents contents = store.client().seal(job.revision());
    if (!StoreRules.isCounted(contents.extent(), job.store())) {
      throw new IOException("its store has been replaced or rolled back");
    }
    WalCipher cipher =
        keys.find(contents)
            .orElseThrow(() ->
                new IOException(
                    "its store is altered, or this node has another password than the "
                        + "primary had"));
    HistoryFile history = cipher.history(contents).orElseThrow();
    WalPosition end =
        history
            .lineage()
            .clip(contents.extent().end())
            .orElseThrow(() -> new IOException("its WAL is not in its timeline history"));
    server.requireRecovery();
    WalPosition own = server.end();
    Lineage ownLineage = HistoryFile.read(server.layout(), own.timeline()).lineage();
    switch (StoreRules.fit(
        new StoreRules.Standby(own, ownLineage, job.wasGranted()), end, history.lineage())) {
      case COMPLETE -> {}
      case DIVERGED ->
          throw new IOException(
              ("this node has WAL up to %s, which is not in that history; only the last "
                      + "primary can take over")
                  .formatted(own));
      case BEHIND -> {
        try (var segments =
            new FetchedSegments(
                server.layout(), FlushPosition.segmentBytes(server.sql()), history)) {
          download(segments, segments.startFor(own.lsn(), contents.extent().start()), end, cipher);
          replay(segments, end);
        }
        LOG.info("Replayed the witness's WAL from {} to {}", own, end);
      }
    }
  }

  private void download(FetchedSegments segments, Lsn from, WalPosition end, WalCipher cipher)
      throws IOException {
    store.client().read(from);
    Lsn next = from;
    while (!next.isAtLeast(end.lsn())) {
      Frame frame =
          store.client().next().orElseThrow(() -> new IOException("its WAL ends before " + end));
      byte[] wal =
          cipher
              .decrypt(frame)
              .orElseThrow(
                  () -> new IOException("its WAL at %s has been altered".formatted(frame.start())));
      next = segments.add(next, frame.start(), wal, end);
    }
    segments.finish();
  }

  /** A running server could recycle a file over a fetched one, and would misreport its position. */
  private void replay(FetchedSegments segments, WalPosition end) throws JobFailed, IOException {
    FastShutdown.stopOrKill(server);
    segments.install(end.timeline());
    starter.startAlone();
    Lsn whole = new FlushPosition(server.layout()).wholeEnd(server.sql(), end);
    Lsn replayed = server.lsn("pg_last_wal_replay_lsn()");
    if (!replayed.isAtLeast(whole)) {
      throw new IOException(
          "PostgreSQL stopped replaying at %s, before %s; see %s"
              .formatted(replayed, whole, server.settings().logFile()));
    }
  }
}
