package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.TimelineList;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Analyzes the tables of a new primary. The counters of changed and dead rows are not replicated,
 * so autovacuum would overlook the tables that were due on the old primary. ANALYZE estimates the
 * dead rows again, and autovacuum then treats those tables as usual.
 *
 * <p>The work is throttled like autovacuum's, and gives way to any statement that waits for it. It
 * keeps no state, so a restarted daemon continues with the tables that are left.
 */
public final class StatisticsRefresh implements PeriodicChecks.Check {
  private static final String NAME = "regent_analyze";
  private static final Duration TABLE_LIMIT = Duration.ofHours(1);
  private static final Duration LIST_LIMIT = Duration.ofMinutes(1);
  private static final int PASSES_MAX = 5;
  private static final int FAILURES_SHOWN = 5;

  private static final String DATABASES =
      "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate"
          + " AND datconnlimit <> -2 AND current_setting('autovacuum')::bool ORDER BY oid";

  private static final String TABLES =
      """
      SELECT string_agg(oid::text, ',') FROM (SELECT oid FROM pg_class
        WHERE oid >= 16384 AND relkind IN ('r', 'm') AND relpersistence = 'p'
          AND greatest(pg_stat_get_last_analyze_time(oid), pg_stat_get_last_autoanalyze_time(oid),
            '-infinity') <= ?::timestamptz
          AND oid > ?::oid AND NOT EXISTS (SELECT FROM pg_options_to_table(reloptions)
            WHERE CASE WHEN option_name = 'autovacuum_enabled' THEN NOT option_value::bool END)
        ORDER BY oid LIMIT 10000) AS due
      """;

  /** DROP DATABASE and its relatives wait for other sessions without waiting for a lock. */
  private static final String GIVE_WAY =
      """
      SELECT pg_terminate_backend(own.pid) FROM pg_stat_activity AS own
      WHERE own.application_name = ? AND own.usename = current_user
        AND (EXISTS (SELECT FROM pg_locks AS held JOIN pg_locks AS wanted USING (database, relation)
            WHERE held.pid = own.pid AND NOT wanted.granted)
          OR EXISTS (SELECT FROM pg_stat_activity WHERE state = 'active'
            AND query ~* '^\\s*(create|alter|drop)\\s+database\\M'))
      """;

  private final ServerContext server;
  private final Duration delay;
  private final BackgroundTask task = new BackgroundTask("analyze");
  private TimelineId timeline = TimelineId.NONE;
  private long idleSince;
  private int passes;
  private volatile boolean isDone;

  /**
   * Creates the check.
   *
   * @param delay the time that clients have the new primary to themselves, and between attempts
   */
  public StatisticsRefresh(ServerContext server, Duration delay) {
    this.server = server;
    this.delay = delay;
  }

  /** Takes the timeline on which the server is writable, or none. Never blocks. */
  public synchronized void writesOn(TimelineId current) {
    if (!current.equals(timeline)) {
      task.cancel();
      timeline = current;
      idleSince = server.waits().now();
      passes = 0;
      isDone = false;
    }
  }

  @Override
  public void run(SqlSession session) throws JobFailed {
    if (task.isRunning()) {
      session.run(GIVE_WAY, NAME);
    }
    startIfDue();
  }

  private synchronized void startIfDue() {
    if (task.isRunning()) {
      idleSince = server.waits().now();
    } else if (timeline.number() > 1
        && !isDone
        && passes < PASSES_MAX
        && server.waits().passed(idleSince, delay)) {
      passes++;
      idleSince = server.waits().now();
      TimelineId promoted = timeline;
      task.startUnlessRunning(() -> analyzeAll(promoted));
    }
  }

  private void analyzeAll(TimelineId promoted) throws JobFailed, IOException {
    // A primary that was only restarted still has its counters, unless it crashed.
    String since =
        TimelineList.CONTINUED.of(server.layout()).contains(promoted)
            ? "-infinity"
            : server
                .files()
                .modified(server.layout().wal().resolve(TimelineHistory.fileName(promoted)))
                .toString();
    List<List<String>> databases;
    try (SqlSession session = server.sessions().fresh()) {
      databases = session.rows(DATABASES);
    }
    List<String> failures = new ArrayList<>();
    for (List<String> row : databases) {
      Waits.pause(Duration.ofMillis(10));
      try (SqlSession session = server.sessions().in(server.sessions().own(), row.getFirst())) {
        analyze(session, since);
      } catch (JobFailed failed) {
        failures.add(Quote.forMessage(row.getFirst()) + ": " + failed.getMessage());
      }
    }
    if (!failures.isEmpty()) {
      throw JobFailed.retry(
          ProblemCode.SQL_FAILED,
          "%d of %d databases were not analyzed; %s"
              .formatted(
                  failures.size(),
                  databases.size(),
                  failures.stream().limit(FAILURES_SHOWN).collect(Collectors.joining("; "))));
    }
    isDone = true;
  }

  private static void analyze(SqlSession session, String since) throws JobFailed {
    session.run(
        "SET application_name = ?; SET vacuum_cost_delay = 2; SET synchronous_commit = local",
        NAME);
    String after = "0";
    while (true) {
      String tables = session.valueWithin(LIST_LIMIT, TABLES, since, after);
      if (tables.isEmpty()) {
        return;
      }
      for (String oid : tables.split(",", -1)) {
        // The server looks the name up itself, because it need not be valid UTF-8.
        Sql block =
            Sql.of(
                "DECLARE name text := (SELECT oid::regclass FROM pg_class WHERE oid = ?::oid);"
                    + " BEGIN EXECUTE coalesce('ANALYZE (SKIP_LOCKED) ' || name, ''); END",
                oid);
        session.runWithin(TABLE_LIMIT, "DO ?", block.text());
        after = oid;
      }
    }
  }
}
