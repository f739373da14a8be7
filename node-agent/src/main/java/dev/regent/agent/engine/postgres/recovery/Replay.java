package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Measures and awaits the replay of the WAL that a server in recovery has received. */
public record Replay(ServerContext server) {
  private static final Waits.Pace PACE =
      new Waits.Pace(Duration.ofMillis(5), Duration.ofSeconds(10));
  private static final String STARTUP =
      "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'";

  /**
   * Closes the server to clients, so that none can reconnect and block replay, and then calls
   * {@link #finish}.
   */
  public void alone() throws JobFailed, IOException {
    server.requireRecovery();
    server.close();
    finish();
  }

  /** Waits until all received WAL is replayed, for as long as replay makes progress. */
  public void finish() throws JobFailed, IOException {
    // Replay cannot pause before the server accepts connections.
    if (!server.isStarting()) {
      server.sql().run("SELECT pg_wal_replay_resume()");
    }
    if (!server.waits().whileAdvancing(this::isFinished, this::done, PACE)) {
      throw JobFailed.retry(
          ProblemCode.REPLAY_STANDS_STILL,
          "%d bytes of WAL are left to replay on %s, and replay has made no progress for %s; see %s"
              .formatted(
                  left(),
                  server.settings().node(),
                  DurationFormat.of(PACE.patience()),
                  server.settings().logFile()));
    }
  }

  private boolean isFinished() throws JobFailed, IOException {
    server.endClients();
    boolean finished = left() == 0;
    if (!finished && !server.isStarting()) {
      wake();
    }
    return finished;
  }

  /** Returns the bytes of complete records that have been received but not replayed. */
  public long left() throws JobFailed, IOException {
    if (server.isStarting()) {
      Lsn end = server.end().lsn();
      return Math.max(0, end.bytesSince(server.replayed()));
    }
    List<String> row =
        server
            .sql()
            .row(
                "SELECT pg_last_wal_replay_lsn(),"
                    + " coalesce(pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn(), false)");
    return row.get(1).equals("t")
        ? Math.max(0, server.end().lsn().bytesSince(Lsn.parse(row.getFirst())))
        : 0;
  }

  /**
   * Returns a number that changes while replay makes progress. It adds a counter of the startup
   * process's resource usage to the replay position, because the position stands still during a
   * single record that takes long.
   */
  public long done() throws JobFailed, IOException {
    return server.replayed().value() + server.processes().recoveryWork().orElse(0L);
  }

  /**
   * Wakes the startup process. While it waits for a conflicting query, it sleeps for up to 1 s
   * before it checks again, and SIGHUP ends that sleep harmlessly. A busy startup process is not
   * signaled, because it would keep reloading its configuration.
   */
  private void wake() throws JobFailed {
    server.sql().rows(STARTUP).stream()
        .map(row -> Long.parseLong(row.getFirst()))
        .filter(pid -> ProcessStat.read(pid).filter(ProcessStat::isAsleep).isPresent())
        .forEach(pid -> server.processes().signal(pid, Libc.SIGHUP));
  }
}
