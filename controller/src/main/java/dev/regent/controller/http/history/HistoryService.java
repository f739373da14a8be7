package dev.regent.controller.http.history;

import dev.regent.controller.journal.History;
import dev.regent.protocol.DatabaseName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs the history queries of all HTTP clients, one at a time, so that only one whole ledger entry
 * is being decoded at any moment.
 *
 * <p>The queries run on a platform thread. On a virtual thread, SQLite's native calls would hold a
 * carrier thread that the agent needs for a failover.
 */
public final class HistoryService {
  /**
   * The limit on waiting queries. A connection has one query at a time, so only abandoned requests
   * can fill the queue.
   */
  private static final int MAX_QUEUED = 256;

  private static final long IDLE_SECONDS = 10;

  private final Function<DatabaseName, History> journals;
  private final SummaryCache cache = new SummaryCache();
  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_QUEUED),
          Thread.ofPlatform().daemon().name("history").factory());

  /** {@code journals} opens the history of a database. */
  public HistoryService(Function<DatabaseName, History> journals) {
    this.journals = journals;
  }

  /**
   * Queues a query. The stage fails with {@link RejectedExecutionException} if the queue is full.
   */
  public <T> CompletionStage<T> query(DatabaseName database, Function<HistoryQueries, T> query) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            try (History journal = journals.apply(database)) {
              return query.apply(new HistoryQueries(database, journal, cache));
            }
          },
          thread);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(full);
    }
  }
}
