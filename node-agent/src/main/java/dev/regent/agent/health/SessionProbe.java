package dev.regent.agent.health;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Quote;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Opens a new session now and then, because those that are open work on after many faults (Q10).
 */
final class SessionProbe {
  private static final Duration PACE = Duration.ofSeconds(30);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);
  private static final int FAILURES_THAT_PROVE = 3;

  /**
   * The SQLSTATEs that prove no fault: timeouts, a lack of memory or connections, a server that is
   * starting or stopping, a lock, and the refusal of Regent's own password.
   */
  private static final Pattern INCONCLUSIVE = Pattern.compile("(08|25|28|40|57).*|53[234]00|55P03");

  private final ServerContext server;
  private long probedAt;
  private int failures;

  SessionProbe(ServerContext server) {
    this.server = server;
    this.probedAt = server.waits().now();
  }

  boolean hasFault() {
    return failures >= FAILURES_THAT_PROVE;
  }

  /** A login costs as much CPU time as all other watches together, so standbys try less often. */
  void probeIfDue(boolean isPrimary) {
    Duration pace = isPrimary ? PACE : PACE.multipliedBy(4);
    if (server.waits().passed(probedAt, failures > 0 ? AFTER_FAILURE : pace)) {
      probe();
    }
  }

  void probe() {
    Optional<JobFailed> fault =
        failure(server.sessions().own())
            .filter(failed ->
                failed instanceof JobFailed.Sql sql
                    && !INCONCLUSIVE.matcher(sql.state()).matches());
    probedAt = server.waits().now();
    failures = fault.isPresent() ? failures + 1 : 0;
    server
        .warnings()
        .set(
            WarningCode.NEW_SESSIONS,
            fault
                .filter(_ -> hasFault())
                .map(failed ->
                    "New sessions fail on this node, although open ones work: %s."
                        .formatted(Quote.forMessage(SqlSession.briefly(failed)))));
  }

  /** Returns why a new session with a server fails, if it does. */
  Optional<JobFailed> failure(Endpoint endpoint) {
    try (SqlSession session = server.sessions().likeClient(endpoint)) {
      session.run("SELECT FROM pg_class LIMIT 1");
      return Optional.empty();
    } catch (JobFailed failed) {
      return Optional.of(failed);
    }
  }
}
