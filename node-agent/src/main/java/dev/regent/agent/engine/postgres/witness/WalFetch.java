package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.agent.engine.witness.store.Contents;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a standby the WAL that only the witness has (N5). WAL is verified before it is put into
 * pg_wal. PostgreSQL would take a gap for the end of the WAL, so the fetch succeeds only when
 * replay has reached the witness's last whole record.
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
        var source =
            new BatchedFetch.Source(store, cipher, history, contents.extent().start(), end);
        new BatchedFetch(starter, source).run(own.lsn());
        LOG.info("Replayed the witness's WAL from {} to {}", own, end);
      }
    }
    UnfinishedFetch.cleanUp(server);
  }
}
