package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SQL session that a pooler on a machine outside the cluster ({@link ApplicationPooler}) keeps
 * with one data node's server. It repeatedly sends the pooler's state and receives the node's
 * {@link RouteNotice}, which says whether the server offers writes, reads or nothing.
 */
final class ServerWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerWatch.class);
  private static final Duration SILENCE = Duration.ofSeconds(1);
  private static final Duration CALM_INTERVAL = Duration.ofMillis(50);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(10);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final int ROUNDS_PER_DATABASE_CHECK = 100;

  private final Peer server;
  private final MachineKey key;
  private final Supplier<MachineState> state;
  private final Runnable changed;
  private final Thread thread;
  private volatile Optional<Answer> answer = Optional.empty();
  private volatile boolean hasTried;
  private volatile String database = MaintenanceDatabase.USUAL;
  private boolean isFailing;

  /**
   * A notice, and the monotonic time at which it arrived.
   *
   * @param timeline the timeline on which the server writes, or 0 on a standby
   */
  record Answer(NodeId node, RouteNotice notice, long timeline, long nanos) {
    /**
     * Orders by timeline and then by arrival. The timeline comes first, because a former primary
     * whose daemon and guard are frozen still offers writes, on an older timeline.
     */
    static final Comparator<Answer> OLDEST_FIRST =
        Comparator.comparingLong(Answer::timeline).thenComparingLong(Answer::nanos);
  }

  ServerWatch(Peer server, MachineKey key, Supplier<MachineState> state, Runnable changed) {
    this.server = server;
    this.key = key;
    this.state = state;
    this.changed = changed;
    this.thread = EssentialThreads.platform("watch-" + server.node(), this::run);
  }

  /**
   * Shows the pooler's state to the server, as the session's {@code application_name}, and returns
   * the server's answer.
   */
  static Answer ask(NodeId node, SqlSession sql, String state) throws JobFailed, IOException {
    List<String> row =
        sql.row(
            "SELECT standby, notice, CASE WHEN standby THEN '0' ELSE pg_catalog.left("
                + "pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8) END,"
                + " pg_catalog.set_config('application_name', ?, false) FROM regent_pooler.route()",
            state);
    RouteNotice notice = RouteNotice.parse(row.get(1), row.get(0).startsWith("t"));
    return new Answer(node, notice, Long.parseLong(row.get(2), 16), System.nanoTime());
  }

  void start() {
    thread.start();
  }

  /** Returns whether the first attempt to ask the server has ended. */
  boolean hasTried() {
    return hasTried;
  }

  /** Returns the database in which the machine has last logged in to this server. */
  String database() {
    return database;
  }

  Optional<Answer> recentAnswer() {
    return answer.filter(last -> System.nanoTime() - last.nanos() < SILENCE.toNanos());
  }

  private void run() {
    while (!thread.isInterrupted()) {
      try (SqlSession sql = key.connect(server.endpoint())) {
        database = sql.database();
        for (long round = 1; !thread.isInterrupted() && !hasMoved(sql, round); round++) {
          MachineState now = state.get();
          publish(Optional.of(ask(server.node(), sql, now.text())));
          isFailing = false;
          boolean isUrgent =
              now.activity() == MachineState.Activity.PAUSED || now.answered().isPresent();
          LockSupport.parkNanos((isUrgent ? URGENT_INTERVAL : CALM_INTERVAL).toNanos());
        }
      } catch (JobFailed | IOException | RuntimeException failed) {
        publish(Optional.empty());
        if (!isFailing) {
          LOG.warn("Cannot ask {} for its role: {}", server.node(), failed.getMessage());
        }
        isFailing = true;
        boolean isWaiting = state.get().activity() == MachineState.Activity.PAUSED;
        LockSupport.parkNanos((isWaiting ? CALM_INTERVAL : RETRY).toNanos());
      }
    }
  }

  /**
   * Returns whether the session must reconnect, because Regent now uses another database than the
   * session's for its own SQL and the poolers' functions. Only one in {@link
   * #ROUNDS_PER_DATABASE_CHECK} calls checks this.
   */
  private static boolean hasMoved(SqlSession sql, long round) throws JobFailed {
    return round % ROUNDS_PER_DATABASE_CHECK == 0
        && MaintenanceDatabase.preferred(sql)
            .filter(name -> !name.equals(MaintenanceDatabase.LAST_RESORT))
            .filter(name -> !name.equals(sql.database()))
            .isPresent();
  }

  private void publish(Optional<Answer> next) {
    boolean differs = !next.map(Answer::notice).equals(recentAnswer().map(Answer::notice));
    answer = next;
    hasTried = true;
    if (differs) {
      changed.run();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
