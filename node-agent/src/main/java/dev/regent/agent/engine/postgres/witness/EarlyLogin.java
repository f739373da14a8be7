package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the relay's first session while the server is being promoted. A login takes as long as all
 * the rest of the relay's start, and the new primary's commits wait for that start.
 */
final class EarlyLogin {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyLogin.class);
  private static final Duration OFFER = Duration.ofSeconds(10);

  private final Sessions sessions;
  private final BackgroundTask task = new BackgroundTask("wal-relay-login");
  private final SynchronousQueue<SqlSession> handover = new SynchronousQueue<>();

  EarlyLogin(Sessions sessions) {
    this.sessions = sessions;
  }

  void begin() {
    task.startUnlessRunning(this::offer);
  }

  private void offer() {
    Optional<SqlSession> unused = Optional.empty();
    try {
      unused = Optional.of(sessions.remote(sessions.own()));
      if (handover.offer(unused.get(), OFFER.toMillis(), TimeUnit.MILLISECONDS)) {
        unused = Optional.empty();
      }
    } catch (JobFailed refused) {
      LOG.debug("The relay cannot log in before the promotion: {}", refused.getMessage());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      unused.ifPresent(SqlSession::close);
    }
  }

  /** Returns the early WAL sender session if there is one that works, and otherwise a new one. */
  SqlSession session() throws JobFailed {
    Optional<SqlSession> early = Optional.ofNullable(handover.poll());
    if (early.isPresent()) {
      try {
        // Up to PostgreSQL 14, only this command tells a WAL sender that recovery has ended.
        FlushPosition.identify(early.get());
        return early.get();
      } catch (JobFailed ended) {
        LOG.debug("The relay's early session has ended: {}", ended.getMessage());
        early.get().close();
      }
    }
    return sessions.remote(sessions.own());
  }
}
