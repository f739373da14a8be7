package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.health.core.CommitWaits;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports how long a primary's commits have been waiting, and why (Q12). It uses the SQL session
 * that the {@link Observer} keeps open for its probes, and so works even when the server admits no
 * new session. It sends no query to an idle server.
 */
final class CommitWatch {
  private static final Duration PACE = Duration.ofSeconds(1);

  /**
   * How long after the last WAL flush the server is still queried for waiting commits. A commit
   * begins to wait for a standby right after it has flushed its WAL, so an idle server needs no
   * query.
   */
  private static final Duration AFTER_FLUSH = Duration.ofSeconds(4);

  private static final String DISK = "disk:";

  /**
   * Selects a key for each commit that waits for a standby. The key includes the statement's start
   * time, because a COMMIT PREPARED has no transaction ID.
   */
  private static final Sql WAITING =
      Sql.of(
          """
          SELECT string_agg(key, ',') FROM (
            SELECT concat(pid, ':', backend_xid, ':', query_start) FROM pg_stat_get_activity(NULL)
            WHERE wait_event_type = 'IPC' AND wait_event = 'SyncRep'
              AND (backend_xid IS NOT NULL OR query_start IS NOT NULL)
            ORDER BY query_start LIMIT 100) AS waiting (key)
          """);

  /**
   * Selects one synchronous standby that has not reached the given LSN, preferring one that has not
   * flushed it over one that has only not replayed it.
   */
  private static final String BEHIND =
      """
      SELECT application_name, flush_lsn < goal, pg_current_wal_flush_lsn()
        - CASE WHEN flush_lsn < goal THEN flush_lsn ELSE replay_lsn END
      FROM pg_stat_replication, CAST(? AS pg_lsn) AS goal
      WHERE sync_state IN ('sync', 'quorum') AND least(flush_lsn, replay_lsn) < goal
      ORDER BY 2 DESC, 3 LIMIT 1
      """;

  private final ServerContext server;
  private CommitWaits waits = CommitWaits.NONE;
  private Lsn flushed = Lsn.ZERO;
  private long flushedAt;
  private long sampledAt;
  private volatile Optional<Duration> longest = Optional.empty();

  CommitWatch(ServerContext server) {
    this.server = server;
    this.sampledAt = server.waits().now() - PACE.toNanos();
  }

  /**
   * Returns how long the oldest waiting commit has waited, or empty unless the server is a primary.
   * Never blocks.
   */
  Optional<Duration> longest() {
    return longest;
  }

  void sampleIfDue(SqlSession session, StatusQuery.Look primary) {
    if (server.waits().passed(sampledAt, PACE)) {
      server.checks().run("whether commits wait", () -> sample(session, primary));
      sampledAt = server.waits().now();
    }
  }

  /**
   * Clears the recorded waits and their warning. Called while the server is stopped or in recovery.
   */
  void forget() {
    if (!flushed.equals(Lsn.ZERO)) {
      flushed = Lsn.ZERO;
      waits = CommitWaits.NONE;
      longest = Optional.empty();
      server.warnings().set(WarningCode.COMMITS_WAITING, Optional.empty());
    }
  }

  private void sample(SqlSession session, StatusQuery.Look primary) throws JobFailed {
    if (!primary.flushed().equals(flushed)) {
      flushed = primary.flushed();
      flushedAt = server.waits().now();
    }
    List<String> keys = new ArrayList<>();
    if (primary.awaitsDisk()) {
      keys.add(DISK + flushed);
    }
    // Measure the time from the last flush to the previous sample, and not to the current time. A
    // flush is then always followed by a query, however long the pause between two samples is.
    if (!waits.waits().isEmpty() || sampledAt - flushedAt < AFTER_FLUSH.toNanos()) {
      String found = session.preparedRow(WAITING).getFirst();
      keys.addAll(found.isEmpty() ? List.of() : List.of(found.split(",")));
    }
    waits = waits.after(keys, flushed, new MonotonicTime(server.waits().now()));
    longest = Optional.of(waits.longest());
    server.warnings().set(WarningCode.COMMITS_WAITING, warning(session));
  }

  private Optional<String> warning(SqlSession session) throws JobFailed {
    if (waits.worst().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Commits have been waiting for up to %s, because %s."
            .formatted(
                DurationFormat.of(waits.worst().get().truncatedTo(ChronoUnit.SECONDS)),
                cause(session, waits.oldest().orElseThrow())));
  }

  private static String cause(SqlSession session, CommitWaits.Wait wait) throws JobFailed {
    if (wait.key().startsWith(DISK)) {
      return "this node's disk does not finish writing the WAL. Check that disk";
    }
    String required = session.value("SHOW synchronous_standby_names");
    if (required.isEmpty()) {
      return "PostgreSQL has not noticed yet that no standby is required. They continue when the"
          + " running checkpoint ends. See regent explain commits-waiting";
    }
    List<List<String>> behind = session.rows(BEHIND, wait.flushed());
    if (behind.isEmpty()) {
      return "too few synchronous standbys are connected for %s. Bring a standby back"
          .formatted(Quote.forMessage(required));
    }
    List<String> standby = behind.getFirst();
    return (standby.get(1).equals("t")
            ? "%s has not confirmed the last %s of WAL. Check its network link and its disk"
            : "%s has not replayed the last %s of WAL, as synchronous_commit = remote_apply"
                + " requires. Check for queries there that hold up the replay")
        .formatted(Quote.forMessage(standby.get(0)), ByteFormat.of(Long.parseLong(standby.get(2))));
  }
}
