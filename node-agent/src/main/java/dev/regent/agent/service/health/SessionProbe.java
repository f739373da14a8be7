package dev.regent.agent.service.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.service.health.core.LoginFailures;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Opens a new session periodically, because many faults prevent logins while existing sessions keep
 * working (Q10, Q12).
 */
final class SessionProbe {
  /**
   * The interval between probes on a primary while logins work. A login takes about 8 ms of CPU
   * time in client and server together.
   */
  static final Duration PACE = Duration.ofSeconds(6);

  private static final Duration STANDBY_PACE = Duration.ofSeconds(30);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);

  /**
   * The time limit of a test login on this node. It is longer than that of Regent's other sessions,
   * because a busy server can be slow to accept a login.
   */
  private static final Duration LOGIN_LIMIT = Duration.ofSeconds(5);

  private static final Duration STANDBY_LOGIN_LIMIT = Duration.ofSeconds(1);
  private static final String SUBJECT = "whether new sessions work";

  private final ServerContext server;
  private final Supplier<Optional<PostgresStatus>> role;
  private long probedAt;
  private volatile LoginFailures failures = LoginFailures.NONE;

  /**
   * Creates the probe.
   *
   * @param role supplies the server's status, or empty while the server does not answer or its role
   *     is changing
   */
  SessionProbe(ServerContext server, Supplier<Optional<PostgresStatus>> role) {
    this.server = server;
    this.role = role;
    this.probedAt = server.waits().now();
  }

  boolean hasFault() {
    return failures.proveFault();
  }

  /** Returns how long new sessions have been failing. Never blocks. */
  Duration failingFor() {
    return failures.duration(now());
  }

  /** Probes if that is due, and returns the time until the next call. */
  synchronized Duration step() {
    Optional<PostgresStatus> current = role.get();
    if (current.isEmpty()) {
      forgetUnlessProven();
    } else if (failures.since().isPresent()
        || current.get().isOutOfRecovery()
        || server.waits().passed(probedAt, STANDBY_PACE)) {
      probe();
    }
    return failures.since().isPresent() ? AFTER_FAILURE : PACE;
  }

  synchronized void probe() {
    MonotonicTime began = now();
    probedAt = began.nanos();
    server.checks().run(SUBJECT, () -> judge(began));
  }

  private void judge(MonotonicTime began) throws JobFailed {
    try {
      logIn();
      report(LoginFailures.NONE, "");
    } catch (JobFailed.Sql failed) {
      if (role.get().isEmpty()) {
        forgetUnlessProven();
      } else if (failed.state().startsWith("28")) {
        // Authentication has failed for Regent's own role, which says nothing about other clients.
        report(LoginFailures.NONE, "");
        throw failed;
      } else {
        report(failures.after(failed.state(), began), reason(failed, began));
      }
    }
  }

  private String reason(JobFailed.Sql failed, MonotonicTime began) {
    if (!failed.state().startsWith("08")) {
      return SqlSession.briefly(failed);
    }
    return server.waits().passed(began.nanos(), LOGIN_LIMIT)
        ? "a login got no answer within " + DurationFormat.of(LOGIN_LIMIT)
        : PostmasterRefusal.of(server.sessions().own()).orElse("the server closed the connection");
  }

  /**
   * Logs in, and fails if an ordinary role would be refused for too many connections. That has to
   * be calculated, because Regent's own role may use the reserved connections.
   */
  private void logIn() throws JobFailed {
    try (SqlSession session = server.sessions().likeClient(server.sessions().own(), LOGIN_LIMIT)) {
      List<String> row =
          session.row(
              """
              SELECT count(*), current_setting('max_connections'),
                current_setting('superuser_reserved_connections'),
                coalesce(current_setting('reserved_connections', true), '0')
              FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend'
              """);
      List<Integer> numbers = row.stream().map(Integer::valueOf).toList();
      if (numbers.get(0) > numbers.get(1) - numbers.get(2) - numbers.get(3)) {
        throw new JobFailed.Sql(
            "all of max_connections (%s) are in use or reserved".formatted(row.get(1)),
            JobFailed.Sql.TOO_MANY_CONNECTIONS);
      }
    }
  }

  /**
   * Clears the failures while the server is down or changing its role, because {@code regent
   * status} already shows those states. The failures are kept if they have proven a fault, which
   * takes several errors in a row that the load cannot explain. Such a fault may persist after a
   * restart.
   */
  private void forgetUnlessProven() {
    if (!hasFault()) {
      report(LoginFailures.NONE, "");
    }
  }

  private void report(LoginFailures latest, String reason) {
    failures = latest;
    Optional<String> text =
        Optional.of(
            "New sessions fail on this node, although open ones work. They have failed for %s: %s."
                .formatted(
                    DurationFormat.of(failingFor().truncatedTo(ChronoUnit.SECONDS)),
                    Quote.forMessage(reason)));
    server.warnings().set(WarningCode.NEW_SESSIONS, text.filter(_ -> latest.proveFault()));
    server
        .warnings()
        .set(WarningCode.CONNECTIONS_FAILING, text.filter(_ -> latest.areLasting(now())));
  }

  /** Returns whether a new session with a standby works. */
  boolean worksOn(Endpoint standby) {
    try (SqlSession session = server.sessions().likeClient(standby, STANDBY_LOGIN_LIMIT)) {
      session.run("SELECT FROM pg_class LIMIT 1");
      return true;
    } catch (JobFailed _) {
      // The standby's own probe reports the reason.
      return false;
    }
  }

  private MonotonicTime now() {
    return new MonotonicTime(server.waits().now());
  }
}
