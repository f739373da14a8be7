package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.core.DiscardRule;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.agent.engine.witness.store.Contents;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a standby the WAL that only the witness has (N5). WAL is verified before it is put into
 * pg_wal. PostgreSQL would take a gap for the end of the WAL, so the fetch succeeds only when
 * replay has reached the witness's last whole record.
 */
record WalFetch(
    ServerContext server, StoreConnection store, Starter starter, AcknowledgedWal acknowledged) {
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
    var source = new BatchedFetch.Source(store, cipher, history, contents.extent().start(), end);
    switch (StoreRules.fit(
        new StoreRules.Standby(own, ownLineage, job.wasGranted()), end, history.lineage())) {
      case COMPLETE -> {}
      case DIVERGED -> fetch(source, cutBack(source, own, ownLineage));
      case BEHIND -> fetch(source, own);
    }
    UnfinishedFetch.cleanUp(server);
  }

  private void fetch(BatchedFetch.Source source, WalPosition own) throws JobFailed, IOException {
    new BatchedFetch(starter, source).run(own.lsn());
    LOG.info("Replayed the witness's WAL from {} to {}", own, source.end());
  }

  /** Gives up the WAL past the fork if N12 allows that, and returns the fork. */
  private WalPosition cutBack(BatchedFetch.Source source, WalPosition own, Lineage lineage)
      throws JobFailed, IOException {
    String diverged =
        "this node has WAL up to %s, which is not in that history%s;"
            + " only the last primary can take over";
    Optional<WalPosition> fork = Optional.empty();
    if (new ManualPromotion(server.layout()).isOwn(own.timeline())) {
      var wal =
          new DiscardRule.Own(
              lineage, Optional.of(own.lsn()), DiscardRule.ByHand.NEVER, acknowledged.positions());
      SystemId id = ControlFile.systemIdOf(server.files(), server.layout().data()).orElseThrow();
      fork = StoreRules.cutPoint(wal, id, source.end(), source.history().lineage());
    }
    if (fork.filter(it -> it.lsn().isAtLeast(source.start())).isEmpty()) {
      throw new IOException(diverged.formatted(own, ""));
    }
    // The connection would time out meanwhile, and opens again by itself.
    store.close();
    try {
      new WalCut(starter).run(fork.get(), own);
    } catch (IOException failed) {
      throw new IOException(
          diverged.formatted(own, " and cannot be undone, because " + Failure.describe(failed)),
          failed);
    }
    return fork.get();
  }
}
