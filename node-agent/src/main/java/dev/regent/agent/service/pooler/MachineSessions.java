package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.HeldSession;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.pooler.PoolerReport;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The application machines, as a data node sees them among the SQL sessions of its server. An
 * application machine is a machine outside the cluster that runs its own pooler ({@link
 * ApplicationPooler}).
 */
final class MachineSessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MachineSessions.class);

  private final Sessions sessions;
  private final HeldSession session;

  /**
   * A machine that has joined. It has no state if it has not queried this server in the last two
   * seconds.
   */
  record Machine(String name, String address, Optional<MachineState> state) {
    boolean hasAnswered(long drain) {
      return state.flatMap(MachineState::answered).equals(Optional.of(drain));
    }

    boolean is(MachineState.Activity activity) {
      return state.filter(known -> known.activity() == activity).isPresent();
    }

    PoolerReport.Machine report() {
      return state
          .map(known -> new PoolerReport.Machine(name, shown(known.activity()), known.load()))
          .orElseGet(() ->
              new PoolerReport.Machine(name, PoolerReport.State.UNKNOWN, PoolerReport.Load.NONE));
    }

    private static PoolerReport.State shown(MachineState.Activity activity) {
      return switch (activity) {
        case SERVING -> PoolerReport.State.SERVING;
        case PAUSED, DRAINING -> PoolerReport.State.PAUSED;
        case DOWN -> PoolerReport.State.DOWN;
      };
    }
  }

  MachineSessions(Sessions sessions) {
    this.sessions = sessions;
    this.session = new HeldSession(sessions);
  }

  /**
   * Lists the machines that have joined. Returns an empty {@code Optional} if the server does not
   * answer, which the agent reports separately.
   */
  synchronized Optional<List<Machine>> list() {
    try {
      List<List<String>> rows =
          session
              .to(sessions.own())
              .rows(
                  "SELECT substr(rolname, length(?) + 1), host(client_addr), application_name"
                      + " FROM pg_roles r LEFT JOIN LATERAL (SELECT * FROM pg_stat_activity"
                      + " WHERE usesysid = r.oid AND application_name LIKE 'pooler %'"
                      + " AND state_change > now() - interval '2 s'"
                      + " ORDER BY state_change DESC LIMIT 1) a ON true"
                      + " WHERE r.oid IN (SELECT member FROM pg_auth_members"
                      + " WHERE roleid = to_regrole(?)) AND rolvaliduntil = 'infinity'"
                      + " ORDER BY 1 LIMIT ?",
                  MachineKey.ROLE_PREFIX, RolePasswords.POOLER_GROUP, PoolerReport.MOST_MACHINES);
      return Optional.of(rows.stream().map(MachineSessions::machine).toList());
    } catch (JobFailed failed) {
      LOG.debug("The application machines were not listed: {}", failed.getMessage());
      return Optional.empty();
    }
  }

  private static Machine machine(List<String> row) {
    return new Machine(Quote.forMessage(row.get(0)), row.get(1), MachineState.parse(row.get(2)));
  }

  /** Describes the oldest open transaction from a machine's address. */
  synchronized String oldestTransaction(Machine machine) {
    try {
      List<String> row =
          session
              .to(sessions.own())
              .row(
                  "SELECT pid, usename, datname, application_name FROM pg_stat_activity"
                      + " WHERE host(client_addr) = ? AND xact_start IS NOT NULL"
                      + " ORDER BY xact_start LIMIT 1",
                  machine.address());
      return PgBouncerProcess.transaction(row.get(0), row.get(1), row.get(2), row.get(3));
    } catch (JobFailed ended) {
      return "a transaction";
    }
  }

  @Override
  public synchronized void close() {
    session.close();
  }
}
