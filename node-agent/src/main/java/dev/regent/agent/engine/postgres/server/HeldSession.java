package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Endpoint;
import java.util.Optional;

/**
 * An ordinary SQL session, not a WAL sender, that is kept open between uses, so that the server
 * need not fork and log a connection each time. This class is not thread-safe.
 */
public final class HeldSession implements AutoCloseable {
  private final Sessions sessions;
  private Optional<SqlSession> held = Optional.empty();
  private Optional<Endpoint> to = Optional.empty();

  public HeldSession(Sessions sessions) {
    this.sessions = sessions;
  }

  /** Returns a session to this server, and reconnects if necessary, as after its restart. */
  public SqlSession to(Endpoint endpoint) throws JobFailed {
    if (!to.equals(Optional.of(endpoint))
        || sessions.isExcluded(endpoint)
        || held.filter(this::isUsable).isEmpty()) {
      close();
      held = Optional.of(sessions.ordinary(endpoint));
      to = Optional.of(endpoint);
    }
    return held.orElseThrow();
  }

  private boolean isUsable(SqlSession session) {
    return !sessions.isElsewhere(session) && session.answers();
  }

  @Override
  public void close() {
    held.ifPresent(SqlSession::close);
    held = Optional.empty();
  }
}
