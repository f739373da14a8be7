package dev.regent.agent.service.pooler.probe;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a server whose daemon has stopped reporting whether it is still the primary. A node that is
 * cut off from the other daemons has no other way to learn that the server has come back as a
 * standby.
 */
public final class RoleProbe {
  private static final Logger LOG = LoggerFactory.getLogger(RoleProbe.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration VALIDITY = Duration.ofSeconds(3);

  private final Sessions sessions;
  private final Set<Endpoint> probing = ConcurrentHashMap.newKeySet();
  private final Map<Endpoint, Answer> answers = new ConcurrentHashMap<>();

  private record Answer(boolean isPrimary, long nanos) {}

  public RoleProbe(Sessions sessions) {
    this.sessions = sessions;
  }

  /** Returns the server's recent answer, if there is one, and starts another probe. Never waits. */
  public Optional<Boolean> isPrimary(Endpoint server) {
    if (probing.add(server)) {
      Thread.startVirtualThread(() -> probe(server));
    }
    return Optional.ofNullable(answers.get(server))
        .filter(last -> System.nanoTime() - last.nanos() < VALIDITY.toNanos())
        .map(Answer::isPrimary);
  }

  private void probe(Endpoint server) {
    try (SqlSession sql = sessions.on(server)) {
      boolean isPrimary = sql.isTrue("SELECT NOT pg_is_in_recovery()");
      answers.put(server, new Answer(isPrimary, System.nanoTime()));
    } catch (JobFailed failed) {
      answers.remove(server);
      LOG.debug("{} did not tell its role: {}", server, failed.getMessage());
    } finally {
      LockSupport.parkNanos(INTERVAL.toNanos());
      probing.remove(server);
    }
  }
}
