package dev.regent.agent.engine.postgres.server;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.hba.HostAddresses;
import dev.regent.agent.engine.postgres.job.FileWriters;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.OtherDataNodes;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.NoGuard;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Libc;
import dev.regent.controller.task.WorkCounter;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The state and helpers that the jobs on one server share.
 *
 * @param deaths how often the guard has reported that its PostgreSQL exited
 * @param warnings the findings of checks, for {@code regent status}
 * @param checks which checks keep failing
 * @param needsRoom whether this server is short of disk space, so that a restored copy or an
 *     upgrade's copy beside it must free its space (F9)
 * @param copying the progress of a running base backup, restore or rewind, for {@code regent
 *     status}
 */
public record ServerContext(
    PostgresSettings settings,
    OtherDataNodes peers,
    Layout layout,
    PostgresFiles files,
    ConfigFiles config,
    HostAddresses addresses,
    DataProcesses processes,
    ToolRunner helpers,
    Sessions sessions,
    Waits waits,
    Guard guard,
    AtomicLong deaths,
    Warnings warnings,
    CheckResults checks,
    AtomicBoolean needsRoom,
    CopyProgress copying,
    StartValues startValues,
    WarmStandby warm,
    FileWriters writers) {

  /** Tests whether the session has read the configuration files since a point in time. */
  public static final String LOADED_SINCE = "SELECT pg_conf_load_time() >= ?::timestamptz";

  private static final Duration STEP = Duration.ofMillis(5);
  private static final Duration SHORT_STEP = Duration.ofMillis(1);
  private static final Duration RELOAD_LIMIT = Duration.ofSeconds(5);

  public static ServerContext create(PostgresSettings settings, Guard guard, LongSupplier nanos)
      throws IOException {
    PostgresFiles files = settings.files();
    Layout layout = Layout.of(settings);
    files.makeDirectory(layout.run());
    new DataDirectory(settings, layout, files).removeIfEmptyAndClosed();
    OtherDataNodes peers = new OtherDataNodes(settings);
    HostAddresses addresses = new HostAddresses(settings, peers, files, InetAddress::getAllByName);
    addresses.begin();
    ConfigFiles config = new ConfigFiles(settings, files, addresses);
    config.writePassfile();
    new ServerTls(settings).writeFiles(files);
    AtomicLong deaths = new AtomicLong();
    guard.onPostgresGone(deaths::incrementAndGet);
    Waits waits = new Waits(nanos);
    Warnings warnings = new Warnings();
    return new ServerContext(
        settings,
        peers,
        layout,
        files,
        config,
        addresses,
        new DataProcesses(layout),
        new ToolRunner(settings, files),
        new Sessions(settings, peers::isExcluded),
        waits,
        guard,
        deaths,
        warnings,
        new CheckResults(warnings, waits),
        new AtomicBoolean(),
        new CopyProgress(layout, files),
        new StartValues(),
        new WarmStandby(),
        new FileWriters());
  }

  /**
   * Creates a context without a guard, for work outside a daemon, which never starts a server that
   * could hold a lease.
   */
  public static ServerContext withoutGuard(PostgresSettings settings) throws IOException {
    return create(settings, new NoGuard(), System::nanoTime);
  }

  /** Returns the context of another server on this node, with its own directories and port. */
  public ServerContext beside(Path data, Path run, int port) throws IOException {
    return beside(settings.at(data, run, port));
  }

  /** Returns the context of another server on this node that has these settings. */
  public ServerContext beside(PostgresSettings other) throws IOException {
    Path run = other.runDirectory();
    PostgresFiles own = other.files();
    own.makeDirectory(run);
    new ServerTls(settings).copyFiles(own, run);
    Layout place = Layout.of(other);
    ConfigFiles configuration = new ConfigFiles(other, own, addresses);
    configuration.writePassfile();
    Warnings found = new Warnings();
    return new ServerContext(
        other,
        peers,
        place,
        own,
        configuration,
        addresses,
        new DataProcesses(place),
        new ToolRunner(other, own),
        new Sessions(other),
        waits,
        new NoGuard(),
        new AtomicLong(),
        found,
        new CheckResults(found, waits),
        needsRoom,
        new CopyProgress(place, own),
        new StartValues(),
        new WarmStandby(),
        writers);
  }

  public SqlSession sql() throws JobFailed {
    return sessions.working();
  }

  /**
   * Returns whether the server runs but has not begun to accept connections. It can stay so for
   * hours ({@link WarmStandby}), so a job on a standby must work without SQL while this is true.
   */
  public boolean isStarting() {
    return processes.startingPostmaster().isPresent();
  }

  /** Returns the state of a standby that has recovered, but accepts no connections (A4). */
  public Optional<WarmStandby.State> warmStandby() throws JobFailed, IOException {
    return warm.of(this);
  }

  /** Returns a setting's value. Without SQL, it is the one that the configuration files give. */
  public String setting(String name) throws JobFailed, IOException {
    return processes.readyPostmaster().isPresent()
        ? sql().value("SELECT current_setting(?)", name)
        : startValue(name);
  }

  /** Returns the value that a setting would have if the server started now. */
  public String startValue(String setting) throws JobFailed, IOException {
    return startValues.of(this, setting);
  }

  /** Kills any processes of this PostgreSQL, and returns once all are gone. */
  public void kill() throws JobFailed {
    if (guard.kill(true) instanceof Guard.Answer.Refused(String reason)) {
      throw JobFailed.retry(
          ProblemCode.GUARD_REFUSED, "the guard refused to kill PostgreSQL: " + reason);
    }
  }

  public void reload() throws JobFailed {
    if (isStarting()) {
      reloadWithoutSql();
    } else {
      var _ = requestReload();
    }
  }

  /**
   * Reloads a server that refuses logins. The postmaster handles a pending SIGHUP, and passes it on
   * to its children, before it accepts another connection. Even a refusal therefore proves that.
   */
  private void reloadWithoutSql() throws JobFailed {
    WorkCounter.RELOADS.add();
    processes.signalPostmaster(Libc.SIGHUP);
    try {
      sessions.fresh().close();
    } catch (JobFailed.Sql refused) {
      if (!refused.state().equals(JobFailed.Sql.CANNOT_CONNECT_NOW)) {
        throw refused;
      }
    }
    config.markLoaded();
  }

  /** Requests a reload, and returns the server's time of the request. */
  private String requestReload() throws JobFailed {
    WorkCounter.RELOADS.add();
    return sql().value("SELECT now() FROM pg_reload_conf()");
  }

  /**
   * Reloads with a signal, which works even if the server does not answer, as with a restored copy
   * that is not yet consistent.
   */
  public void reloadUnanswered() throws IOException {
    processes.signalPostmaster(Libc.SIGHUP);
  }

  /**
   * Reloads and returns when a new backend has the new settings. The postmaster signals its
   * children before it forks that backend, so every process has its SIGHUP by then.
   */
  public void reloadProven() throws JobFailed, IOException {
    if (isStarting()) {
      reloadWithoutSql();
      return;
    }
    String before = requestReload();
    if (!waits.until(() -> isLoadedSince(before), STEP, RELOAD_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.RELOAD_TIMEOUT, "PostgreSQL did not apply the reload requested at " + before);
    }
    config.markLoaded();
  }

  /**
   * Reloads, and waits until the running job's session has the new settings. Every later connection
   * then has them too, because the postmaster signals that session during its own reload, and forks
   * no backend before it has finished. Other running processes may reload a moment later.
   */
  public void reloadSeen() throws JobFailed, IOException {
    reloadSeen(() -> {});
  }

  /**
   * Reloads like {@link #reloadSeen()}, and runs {@code signaled} between the request and the wait.
   */
  public void reloadSeen(Runnable signaled) throws JobFailed, IOException {
    if (isStarting()) {
      reloadWithoutSql();
      signaled.run();
      return;
    }
    String before = requestReload();
    signaled.run();

    if (!waits.until(() -> sql().isTrue(LOADED_SINCE, before), SHORT_STEP, RELOAD_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.RELOAD_TIMEOUT,
          "Regent's session has seen no configuration reload since " + before);
    }
    config.markLoaded();
  }

  private boolean isLoadedSince(String before) throws JobFailed {
    try (SqlSession fresh = sessions.fresh()) {
      return fresh.isTrue(LOADED_SINCE, before);
    }
  }

  /**
   * Closes the server to clients. On return, new connections are refused, and the existing sessions
   * have been told to terminate.
   */
  public void close() throws JobFailed, IOException {
    config.writeHba(false);
    if (config.needsReload()) {
      reloadSeen();
    }
    endClients();
  }

  /**
   * Terminates all client sessions except Regent's own. It queries the function behind
   * pg_stat_activity, because the view takes milliseconds to plan.
   */
  public void endClients() throws JobFailed {
    if (isStarting()) {
      return;
    }
    sql()
        .run(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)"
                + " WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
                + " AND pg_get_userbyid(usesysid) IS DISTINCT FROM ?",
            RolePasswords.SUPERUSER_ROLE);
  }

  public boolean isInRecovery() throws JobFailed {
    return isStarting() || sql().isTrue("SELECT pg_is_in_recovery()");
  }

  /** Fails the job unless the server runs and is in recovery. */
  public void requireRecovery() throws JobFailed {
    if (!isInRecovery()) {
      throw JobFailed.stop(
          ProblemCode.NOT_IN_RECOVERY,
          settings.node() + " is writable, so it must be stopped first");
    }
  }

  public void requireWritable() throws JobFailed {
    if (isInRecovery()) {
      throw JobFailed.retry(
          ProblemCode.NOT_PRIMARY, settings.node() + " is in recovery, not a primary");
    }
  }

  public Lsn lsn(@CompileTimeConstant String function) throws JobFailed {
    String text = sql().value("SELECT ?", Sql.of(function));
    return text.isEmpty() ? Lsn.ZERO : Lsn.parse(text);
  }

  /** Returns the end of the last complete WAL record of a server in recovery. */
  public WalPosition end() throws JobFailed, IOException {
    Optional<WarmStandby.State> state = warmStandby();
    while (state.isPresent() && !state.get().isScanned()) {
      Waits.pause(Duration.ZERO);
      state = warmStandby();
    }
    return state.isPresent() ? state.get().end() : new FlushPosition(layout).look(sql());
  }

  /** Returns the replay position of a server in recovery. */
  public Lsn replayed() throws JobFailed, IOException {
    Optional<WarmStandby.State> state = warmStandby();
    return state.isPresent() ? state.get().replayed() : lsn("pg_last_wal_replay_lsn()");
  }
}
