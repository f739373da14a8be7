package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the server's routine checks in rounds, about one a second. They have their own thread and
 * session, so no health check or job waits for them. A round begins only while the server answers.
 *
 * <p>A check that fails stops no other, and {@link CheckResults} reports it if it keeps failing.
 */
public final class PeriodicChecks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicChecks.class);

  private static final String ALL = "the server's settings, roles and limits";
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration END = Duration.ofSeconds(2);

  /** A check that has failed is repeated after this many rounds at the latest. */
  private static final int RETRY_ROUNDS = 5;

  private final ServerContext server;
  private final LoginRepair logins;
  private final List<Scheduled> checks = new CopyOnWriteArrayList<>();
  private final HeldSession session;
  private final AtomicBoolean running = new AtomicBoolean();

  /**
   * Runs the rounds. It is a platform thread, because name resolution and disk I/O may block it for
   * a long time.
   */
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("checks").factory());

  private volatile long ended;

  private long rounds;

  /** A check reports what it finds through the server's warnings. */
  public interface Check {
    void run(SqlSession session) throws JobFailed, IOException;
  }

  private record Scheduled(String subject, int oncePer, Check check) {}

  public PeriodicChecks(ServerContext server, LoginRepair logins, JobRunner jobs) {
    this.server = server;
    this.logins = logins;
    this.session = new HeldSession(server.sessions());
    this.ended = server.waits().now() - PAUSE.toNanos();
    add("the maintenance database", 1, new MaintenanceDatabaseCheck(server, jobs));
  }

  /**
   * Adds a check.
   *
   * @param subject completes the sentence "Regent cannot check ..."
   * @param oncePer the check runs in the first round, and then once every this many rounds
   */
  public void add(String subject, int oncePer, Check check) {
    checks.add(new Scheduled(subject, oncePer, check));
  }

  /** Starts a round if one is due. Called after each health check. */
  public void runIfDue() {
    if (server.waits().passed(ended, PAUSE)
        && !thread.isShutdown()
        && running.compareAndSet(false, true)) {
      thread.execute(this::round);
    }
  }

  private void round() {
    try {
      held().ifPresent(this::runDue);
    } finally {
      ended = server.waits().now();
      running.set(false);
    }
  }

  private Optional<SqlSession> held() {
    try {
      SqlSession held = session.to(server.sessions().own());
      logins.admitted();
      server.checks().succeeded(ALL);
      return Optional.of(held);
    } catch (JobFailed failed) {
      var _ = logins.isRefusal(failed);
      server.checks().failed(ALL, failed);
      return Optional.empty();
    }
  }

  private void runDue(SqlSession held) {
    for (Scheduled one : checks) {
      if (rounds % one.oncePer() == 0
          || (rounds % RETRY_ROUNDS == 0 && server.checks().hasFailed(one.subject()))) {
        server.checks().run(one.subject(), () -> run(one.check(), held));
      }
    }
    rounds++;
  }

  private void run(Check check, SqlSession held) throws JobFailed, IOException {
    try {
      check.run(held);
    } catch (JobFailed failed) {
      var _ = logins.isRefusal(failed);
      throw failed;
    }
  }

  /**
   * Waits up to {@link #END} for a running round, which may still have to restore a file that it
   * changed temporarily for the server to validate.
   */
  @Override
  public void close() {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(END.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.info("a check did not end within {}", DurationFormat.of(END));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    session.close();
  }
}
