package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.NodeSenders;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Warns of a replication client that uses a node's name as its {@code application_name}, so that
 * PostgreSQL takes it for a synchronous standby and lets it confirm commits (S7). The warning lasts
 * until the real synchronous standbys have those commits too.
 *
 * <p>The client is not disconnected, because it would confirm all waiting commits each time it
 * connected again.
 */
final class TakenNames implements PeriodicChecks.Check {
  private final ServerContext server;

  /** The primary's WAL position when a client with a node's name was last seen. */
  private Optional<String> unconfirmed = Optional.empty();

  TakenNames(ServerContext server) {
    this.server = server;
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    // There is nothing to check while Regent names no synchronous standby. A server that Regent has
    // taken over may still have the operator's own synchronous_standby_names, and the clients in
    // that list must not be reported.
    if (server.config().dynamic().syncNames().isEmpty()) {
      clear();
      return;
    }
    List<List<String>> found = stranger(session);
    // Query twice, because a standby's WAL sender that is just exiting has already released its
    // slot and looks like a foreign client.
    if (!found.isEmpty() && found.equals(stranger(session))) {
      unconfirmed = Optional.of(session.value("SELECT pg_current_wal_flush_lsn()"));
      server.warnings().set(WarningCode.NAME_TAKEN, Optional.of(message(found.getFirst())));
    } else if (unconfirmed.isPresent() && isConfirmed(session, unconfirmed.get())) {
      clear();
    }
  }

  private void clear() {
    unconfirmed = Optional.empty();
    server.warnings().set(WarningCode.NAME_TAKEN, Optional.empty());
  }

  private static List<List<String>> stranger(SqlSession session) throws JobFailed {
    return session.rows(
        "SELECT application_name, usename, coalesce(host(client_addr), 'this machine'), pid"
            + " FROM pg_stat_replication WHERE sync_priority > 0 AND state = 'streaming'"
            + " AND flush_lsn IS NOT NULL AND NOT ? ORDER BY pid LIMIT 1",
        NodeSenders.IS_NODE);
  }

  private static boolean isConfirmed(SqlSession session, String position) throws JobFailed {
    return session.isTrue(
        "SELECT pg_is_in_recovery() OR count(*) >= coalesce(substring("
            + "current_setting('synchronous_standby_names'), '[0-9]+')::int, 0)"
            + " FROM pg_stat_replication WHERE sync_priority > 0 AND flush_lsn >= ? AND ?",
        position,
        NodeSenders.IS_NODE);
  }

  private static String message(List<String> client) {
    return ("A replication client of role %s on %s (process %s) has confirmed commits under the"
            + " name \"%s\", but it is not that node's standby. A failover could lose these"
            + " commits. Give the client another application_name or subscription name.")
        .formatted(
            Quote.forMessage(client.get(1)),
            client.get(2),
            client.get(3),
            Quote.forMessage(client.get(0)));
  }
}
