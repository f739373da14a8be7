package dev.regent.agent.postgres.primary;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PgBouncerAccess;
import dev.regent.agent.postgres.process.Tool;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.sql.Quote;
import dev.regent.config.settings.local.PgBouncer;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The PgBouncers before one server, whose clients wait while the primary changes in good order,
 * where they would get an error without it.
 *
 * <p><b>Guarantees.</b> No failover waits for one. Whoever becomes the primary, or is it when its
 * daemon starts, lets the clients go on; so none waits for a node that died.
 *
 * <p><b>Failure modes.</b> One that does not answer or does not obey is a warning, and its clients
 * see what they would without this. Transactions that last longer than {@link #PAUSE_LIMIT} fail.
 */
public final class PgBouncers {
  /** The one that PgBouncer has to list in {@code admin_users}. */
  static final String ROLE = "regent_pgbouncer";

  /** How long new statements wait for transactions that were there before. */
  static final Duration PAUSE_LIMIT = Duration.ofSeconds(2);

  private static final Duration RESUME_LIMIT = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final ServerContext server;
  private final List<PgBouncer> all;
  private final Path passfile;
  private final ConcurrentSkipListMap<String, String> problems = new ConcurrentSkipListMap<>();

  /** Whoever pauses or resumes next ends what the former one still tries. */
  private final AtomicInteger turn = new AtomicInteger();

  private boolean open;
  private boolean resumed;

  public PgBouncers(ServerContext server) throws IOException {
    PgBouncerAccess access = server.settings().pgbouncers();
    this.server = server;
    this.all = access.all();
    this.passfile = server.layout().run().resolve("pgbouncer.passfile");
    if (!all.isEmpty()) {
      server.files().replaceIfDifferent(passfile, Quote.passfileLine(ROLE, access.password()));
    }
  }

  /** Returns when no client is in a transaction and none begins one, or at the limit. */
  void pause() {
    turn.incrementAndGet();
    List<Thread> asked =
        all.stream()
            .map(one -> Thread.startVirtualThread(() -> obeys(one, "PAUSE%s;\n", PAUSE_LIMIT)))
            .toList();
    try {
      for (Thread thread : asked) {
        thread.join();
      }
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    }
  }

  /** Pauses before a restart, unless this is a standby by its last report. */
  public void pauseIfPrimary() {
    boolean primary;
    synchronized (this) {
      primary = open;
    }
    if (primary) {
      pause();
    }
  }

  /**
   * Lets the clients go on, with new sessions: after a failover the old ones are dead. Returns at
   * once, and goes on until each has obeyed or this node is the primary no more.
   */
  void resume() {
    int mine = turn.incrementAndGet();
    all.forEach(one -> Thread.startVirtualThread(() -> resume(one, mine)));
  }

  private void resume(PgBouncer one, int mine) {
    try {
      while (turn.get() == mine && !obeys(one, "RECONNECT%1$s;\nRESUME%1$s;\n", RESUME_LIMIT)) {
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Takes the agent's newest report; returns at once.
   *
   * @param byVip clients come when the VIP does, and {@link #atVip} says so
   */
  public synchronized void report(NodeReport report, boolean byVip) {
    open = report.isWritable() && report.open();
    if (resumed && !open) {
      resumed = false;
      turn.incrementAndGet();
    }
    if (!byVip) {
      atVip();
    }
  }

  /** This node has the VIP; returns at once. */
  public synchronized void atVip() {
    if (open && !resumed) {
      resumed = true;
      resume();
    }
  }

  private boolean obeys(PgBouncer one, String orders, Duration limit) {
    Optional<String> problem = tell(one, orders.formatted(database(one)), limit);
    String key = one.endpoint().toString();
    problem.ifPresentOrElse(text -> problems.put(key, text), () -> problems.remove(key));
    Optional<String> message =
        problems.entrySet().stream()
            .map(entry -> "PgBouncer at " + entry.getKey() + ": " + entry.getValue())
            .reduce((first, second) -> first + "; " + second);
    server.warnings().set(WarningCode.PGBOUNCER, message);
    return problem.isEmpty();
  }

  /** Gives what went wrong. */
  private Optional<String> tell(PgBouncer one, String orders, Duration limit) {
    String name = "pgbouncer-%s-%d".formatted(one.endpoint().host(), one.endpoint().port());
    try {
      return server
          .helpers()
          .runBeside(Tool.other(name), psql(one), orders, limit)
          .lines()
          .filter(line -> line.contains("ERROR") && !line.contains("paused"))
          .findFirst();
    } catch (JobFailed | IOException failed) {
      return Optional.of(String.valueOf(failed.getMessage()));
    }
  }

  private static String database(PgBouncer one) {
    return one.database().map(name -> " " + Quote.name(name)).orElse("");
  }

  private List<String> psql(PgBouncer one) {
    return List.of(
        server.settings().program("psql"),
        "-XAtqd",
        "%s dbname=pgbouncer user=%s connect_timeout=2 passfile=%s"
            .formatted(
                Quote.hostAndPort(one.endpoint()), ROLE, Quote.conninfo(passfile.toString())));
  }
}
