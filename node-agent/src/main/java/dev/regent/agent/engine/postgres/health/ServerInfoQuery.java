package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.report.ServerInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Caches the facts about the server that monitoring tools ask for, such as its version and start
 * time ({@link ServerInfo}). A probe queries them again once they are a second old.
 */
final class ServerInfoQuery {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String QUERY =
      "SELECT current_setting('server_version_num'),"
          + " (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint,"
          + " CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,"
          + " (extract(epoch FROM pg_last_xact_replay_timestamp()) * 1000000)::bigint,"
          + " current_setting('restore_command') <> ''";

  private final Waits waits;
  private volatile Optional<ServerInfo> latest = Optional.empty();
  private long askedAt;

  ServerInfoQuery(Waits waits) {
    this.waits = waits;
  }

  /** Returns the cached result. Any thread may call this method, and it never blocks. */
  Optional<ServerInfo> latest() {
    return latest;
  }

  /**
   * Discards the cached result. Called when the session was lost, because the server may have
   * restarted.
   */
  void forget() {
    latest = Optional.empty();
  }

  void runIfDue(SqlSession session) throws JobFailed {
    if (latest.isPresent() && !waits.passed(askedAt, INTERVAL)) {
      return;
    }
    askedAt = waits.now();
    List<String> row = session.row(QUERY);
    latest =
        Optional.of(
            new ServerInfo(
                Integer.parseInt(row.get(0)),
                instant(row.get(1)),
                row.get(2).equals("t"),
                Optional.of(row.get(3))
                    .filter(text -> !text.isEmpty())
                    .map(ServerInfoQuery::instant),
                row.get(4).equals("t")));
  }

  private static Instant instant(String micros) {
    return Instant.EPOCH.plus(Long.parseLong(micros), ChronoUnit.MICROS);
  }
}
