package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.settings.local.PgBouncer;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses the PgBouncer instances in front of one server during a switchover or a restart, so that
 * their clients wait instead of getting errors. This class controls the operator's own instances
 * through their admin console, and those that Regent runs through {@link ManagedPoolers}.
 *
 * <p><b>Guarantees.</b> No failover waits for PgBouncer. A node resumes the operator's own
 * instances when it becomes the primary, or is the primary when its daemon starts.
 *
 * <p><b>Failure modes.</b> An instance that does not answer or obey causes a warning. On the
 * operator's own instances, transactions that last longer than {@link #PAUSE_LIMIT} fail.
 */
public final class PgBouncers {
  /** The role that PgBouncer must list in {@code admin_users}. */
  static final String ROLE = "regent_pgbouncer";

  /** How long a pause holds new statements while it waits for open transactions. */
  static final Duration PAUSE_LIMIT = Duration.ofSeconds(2);

  /** A pause ends after this time if the server that asked for it is still open to clients. */
  public static final Duration DEADLINE = Duration.ofSeconds(10);

  /** How long a pause waits for PgBouncer's logins to the server. */
  public static final Duration LOGIN_LIMIT = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(PgBouncers.class);
  private static final Pattern POOL_SIZE = Pattern.compile("(?m)^default_pool_size\\|(\\d+)\\|");
  private static final Pattern LOGIN = Pattern.compile("^S\\|[^|]*\\|[^|]*\\|([a-z]+\\|)?new\\|");
  private static final Duration RESUME_LIMIT = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final ServerContext server;
  private final List<PgBouncer> all;
  private final Path passfile;
  private final ConcurrentSkipListMap<String, String> problems = new ConcurrentSkipListMap<>();

  /** Counts pauses and resumes. A resume stops retrying as soon as this number changes. */
  private final AtomicInteger turn = new AtomicInteger();

  private volatile ManagedPoolers managed = ManagedPoolers.NONE;
  private OptionalLong pausedAt = OptionalLong.empty();
  private boolean open;
  private boolean resumed;

  public PgBouncers(ServerContext server) throws IOException {
    PgBouncerAccess access = server.settings().pgbouncers();
    this.server = server;
    this.all = access.all();
    this.passfile = server.layout().run().resolve("pgbouncer.passfile");
    access.problem().ifPresent(_ -> server.warnings().set(WarningCode.PGBOUNCER, access.problem()));
    if (!all.isEmpty()) {
      server.files().replaceIfDifferent(passfile, Quote.passfileLine(ROLE, access.password()));
    }
  }

  /** Includes the poolers that Regent runs itself in every later pause. */
  public void include(ManagedPoolers poolers) {
    managed = poolers;
  }

  /**
   * Pauses all poolers. Returns once no client is in a transaction and none can begin one, or when
   * the time limit is reached.
   *
   * @return a description of a transaction that is still open on a managed pooler
   */
  Optional<String> pause() {
    turn.incrementAndGet();
    synchronized (this) {
      pausedAt = OptionalLong.of(server.waits().now());
    }
    List<Thread> asked =
        all.stream().map(one -> Thread.startVirtualThread(() -> pause(one))).toList();
    try {
      Optional<String> blocker = managed.drain(PAUSE_LIMIT);
      for (Thread thread : asked) {
        thread.join();
      }
      return blocker;
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /**
   * Pauses one instance. It first limits the pool size to 1, so that PgBouncer opens no further
   * connections to the server, and waits for the logins that are under way. PgBouncer counts a
   * login that PAUSE interrupts as failed, and after RESUME it would disconnect clients until a
   * login has succeeded.
   */
  private void pause(PgBouncer one) {
    Optional<String> size = poolSize(one);
    if (size.isEmpty()) {
      return;
    }
    long start = server.waits().now();
    boolean isLoggingIn = true;
    while (isLoggingIn && !server.waits().passed(start, LOGIN_LIMIT)) {
      isLoggingIn =
          tell(one, "SET default_pool_size = 1;\nSHOW SERVERS;\n", PAUSE_LIMIT).stream()
              .flatMap(String::lines)
              .anyMatch(LOGIN.asPredicate());
    }
    String restore = "SET default_pool_size = %s;\n".formatted(size.get());
    if (tell(one, "PAUSE%s;\n%s".formatted(database(one), restore), PAUSE_LIMIT).isEmpty()) {
      var _ = ask(one, restore, PAUSE_LIMIT);
    }
  }

  private Optional<String> poolSize(PgBouncer one) {
    return tell(one, "SHOW CONFIG;\n", PAUSE_LIMIT).flatMap(PgBouncers::poolSize);
  }

  private static Optional<String> poolSize(String configuration) {
    return POOL_SIZE.matcher(configuration).results().findFirst().map(match -> match.group(1));
  }

  /**
   * Pauses the poolers before a restart. On a standby, only the poolers that Regent runs itself are
   * drained, because the operator's own instances send no clients to a standby.
   */
  public void pauseForRestart() {
    boolean primary;
    synchronized (this) {
      primary = open;
    }
    try {
      Optional<String> blocker = primary ? pause() : managed.drain(PAUSE_LIMIT);
      blocker.ifPresent(what -> LOG.warn("The restart ends {}", what));
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends a pause because this server is not going to stop after all. */
  void cancelPause() {
    managed.release();
    resume();
  }

  /**
   * Resumes the clients on new server connections, because the old ones are dead after a failover.
   * It returns at once, and retries in the background until every instance has obeyed or this node
   * is no longer the primary.
   */
  private synchronized void resume() {
    pausedAt = OptionalLong.empty();
    int mine = turn.incrementAndGet();
    all.forEach(one -> Thread.startVirtualThread(() -> resume(one, mine)));
  }

  private void resume(PgBouncer one, int mine) {
    try {
      while (turn.get() == mine && !resumes(one)) {
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Resumes one instance, and returns whether that succeeded. A pool size of 1 means that a daemon
   * died during a pause, so RELOAD then restores the configured size.
   */
  private boolean resumes(PgBouncer one) {
    String orders = "RECONNECT%1$s;\nRESUME%1$s;\nSHOW CONFIG;\n".formatted(database(one));
    Optional<String> answer = tell(one, orders, RESUME_LIMIT);
    return answer.flatMap(PgBouncers::poolSize).equals(Optional.of("1"))
        ? tell(one, "RELOAD;\n", RESUME_LIMIT).isPresent()
        : answer.isPresent();
  }

  /**
   * Accepts the agent's latest report. Never blocks.
   *
   * @param byVip whether PgBouncer connects through the VIP, in which case resuming waits for
   *     {@link #atVip}
   */
  public synchronized void report(NodeReport report, boolean byVip) {
    open = report.isWritable() && report.open();
    if (resumed && !open) {
      resumed = false;
      turn.incrementAndGet();
    }
    if (!open) {
      pausedAt = OptionalLong.empty();
    } else if (pausedAt.isPresent() && server.waits().passed(pausedAt.getAsLong(), DEADLINE)) {
      resume();
    }
    if (!byVip) {
      atVip();
    }
  }

  /** Resumes the instances, now that this node has the VIP. Never blocks. */
  public synchronized void atVip() {
    if (open && !resumed) {
      resumed = true;
      resume();
    }
  }

  /** Returns the output, or nothing if the commands failed. A failure becomes a warning. */
  private Optional<String> tell(PgBouncer one, String orders, Duration limit) {
    Answer answer = ask(one, orders, limit);
    String key = one.endpoint().toString();
    if (answer.failed()) {
      problems.put(key, answer.text());
    } else {
      problems.remove(key);
    }
    Optional<String> message =
        problems.entrySet().stream()
            .map(entry -> "PgBouncer at " + entry.getKey() + ": " + entry.getValue())
            .reduce((first, second) -> first + "; " + second);
    server.warnings().set(WarningCode.PGBOUNCER, message);
    return answer.failed() ? Optional.empty() : Optional.of(answer.text());
  }

  /** The output of psql, or the reason for a failure. */
  private record Answer(boolean failed, String text) {}

  private Answer ask(PgBouncer one, String orders, Duration limit) {
    String name = "pgbouncer-%s-%d".formatted(one.endpoint().host(), one.endpoint().port());
    try {
      String output = server.helpers().runBeside(Tool.other(name), psql(one), orders, limit);
      return output
          .lines()
          .filter(line -> line.contains("ERROR") && !line.contains("paused") && !line.contains("|"))
          .findFirst()
          .map(error -> new Answer(true, error))
          .orElseGet(() -> new Answer(false, output));
    } catch (JobFailed | IOException failed) {
      return new Answer(true, String.valueOf(failed.getMessage()));
    }
  }

  private static String database(PgBouncer one) {
    return one.database().map(name -> " " + Quote.name(name)).orElse("");
  }

  /**
   * Returns the psql command for PgBouncer's console. It clears {@code options}, because the
   * console would refuse those of Regent's other sessions.
   */
  private List<String> psql(PgBouncer one) {
    return List.of(
        server.settings().program("psql"),
        "-XAtqd",
        "%s dbname=pgbouncer user=%s options='' connect_timeout=2 passfile=%s"
            .formatted(
                Quote.hostAndPort(one.endpoint()), ROLE, Quote.conninfo(passfile.toString())));
  }
}
