package dev.regent.agent.engine.postgres.auth;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import java.io.IOException;
import java.util.List;

/**
 * Terminates the sessions of nodes that {@code regent security exclude} has locked out (K6). This
 * is repeated at every check, because a login that began before {@link HbaReloader} rejected the
 * address can finish much later.
 */
public final class ExcludedSessions implements PeriodicChecks.Check {
  private final ServerContext server;
  private volatile List<Peer> disconnected = List.of();

  public ExcludedSessions(ServerContext server) {
    this.server = server;
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    List<Peer> excluded = server.peers().excluded();
    if (excluded.isEmpty()) {
      disconnected = excluded;
      return;
    }
    boolean isClosed = server.config().access().rejectsExcluded() && !followsExcluded(server);
    // The replication slot identifies a standby that connects from another of its addresses.
    session.run(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)"
            + " WHERE client_addr = ANY (?::inet[]) OR pid IN"
            + " (SELECT active_pid FROM pg_get_replication_slots() WHERE slot_name = ANY (?))",
        Sql.array(List.copyOf(server.addresses().excluded())),
        Sql.array(excluded.stream().map(peer -> PostgresSettings.slotOf(peer.node())).toList()));
    disconnected = isClosed ? excluded : List.of();
  }

  /** Returns whether the WAL receiver is set up to stream from an excluded node (K6). */
  public static boolean followsExcluded(ServerContext server) throws IOException {
    for (Peer peer : server.peers().excluded()) {
      if (server
          .config()
          .dynamic()
          .conninfo()
          .startsWith(Quote.hostAndPort(peer.endpoint()) + " ")) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the server has no connection to an excluded node, and accepts none. */
  public boolean areEnded() throws IOException {
    return disconnected.containsAll(server.peers().excluded())
        || server.processes().postmaster().isEmpty();
  }
}
