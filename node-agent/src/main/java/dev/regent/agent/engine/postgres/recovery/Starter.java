package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.agent.engine.postgres.commits.CommitLibrary;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.WorkWatch;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.WarmStandby;
import dev.regent.agent.engine.postgres.slots.LogicalAnchor;
import dev.regent.agent.engine.postgres.wal.SkippedTimelines;
import dev.regent.agent.guard.Guard;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the server, always in recovery (H1) and always through the guard.
 *
 * <p><b>Failure modes.</b> If the server exits during its start, the job fails with {@code
 * died-at-start}, and the message quotes the end of the server's log. It fails with {@code
 * processes-left} while any process of an earlier server on this data directory is alive, since a
 * new postmaster would refuse to start. Recovery has no time limit as long as it makes progress.
 */
public record Starter(ServerContext server, DataDirectory directory, SyncControl sync, int major) {
  private static final Logger LOG = LoggerFactory.getLogger(Starter.class);

  private static final Duration STEP = Duration.ofMillis(10);
  private static final Waits.Pace RECOVERING = new Waits.Pace(STEP, Duration.ofMinutes(5));
  private static final Duration SPAWN_LIMIT = Duration.ofSeconds(30);
  private static final Duration EXIT_LIMIT = Duration.ofSeconds(1);
  private static final int LOG_TAIL_BYTES = 1500;

  /**
   * Tests whether the startup process has replayed all local WAL and asked for more. In PostgreSQL
   * 13 to 18 it waits under one of these two events, and only after pg_wal and the archive are
   * exhausted.
   */
  public static final String EXHAUSTED =
      "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'"
          + " AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream'))"
          + " OR pg_last_wal_receive_lsn() IS NOT NULL";

  /**
   * Starts the server without an upstream unless it is running, and waits until it has replayed its
   * local WAL, so that its exact end of WAL is known. It does not wait for the replay on a delayed
   * standby.
   */
  public void startAlone() throws JobFailed, IOException {
    if (!directory.isWhole()) {
      throw JobFailed.retry(
          ProblemCode.NOT_INTACT,
          ("a rewind or a replacement of %s was interrupted, so this node cannot be promoted. It"
                  + " continues when a primary serves. Bring back a data node that has the"
                  + " database; if all are lost, rebuild the cluster from its backups")
              .formatted(server.layout().data()));
    }
    start(Optional.empty());
    server.requireRecovery();
    if (RegentSettings.isDelayed(server.layout())) {
      // A delayed standby is not a candidate for promotion, and its replay may take days.
      return;
    }
    Replay replay = new Replay(server);
    boolean exhausted = server.waits().whileAdvancing(this::isExhausted, replay::done, RECOVERING);
    if (!exhausted) {
      throw JobFailed.retry(
          ProblemCode.REPLAY_STANDS_STILL,
          "replay of the local WAL has made no progress for "
              + DurationFormat.of(RECOVERING.patience()));
    }
  }

  private boolean isExhausted() throws JobFailed, IOException {
    Optional<WarmStandby.State> warm = server.warmStandby();
    return warm.isPresent() ? warm.get().isExhausted() : server.sql().isTrue(EXHAUSTED);
  }

  /** Starts a stopped server without an upstream, and does not wait for it to answer. */
  public void launchAlone() throws JobFailed, IOException {
    directory.requireOurs();
    requireVersion();
    launch(Optional.empty());
  }

  /** Starts the server unless it is running, and returns once it is consistent. */
  public void start(Optional<Upstream> upstream) throws JobFailed, IOException {
    directory.requireOurs();
    new RecoveryTarget(server).requireNone();
    requireVersion();
    long deaths = server.deaths().get();
    if (server.processes().postmaster().isEmpty()) {
      launch(upstream);
    }
    awaitConsistency(deaths);
  }

  private void launch(Optional<Upstream> upstream) throws JobFailed, IOException {
    if (!server.processes().left().isEmpty()) {
      throw JobFailed.retry(
          ProblemCode.PROCESSES_LEFT,
          "processes of the old server are still running: " + server.processes().left());
    }
    removeLocksOfNobody();
    server.sessions().dropWorking();
    directory.restoreStandbySignal();
    new CrashedControlFile(server.layout()).keep();
    new SkippedTimelines(server.layout(), server.files()).removeUnused();
    ArchiveGate archive = new ArchiveGate(server);
    if (upstream.isEmpty()) {
      archive.prepareStartAlone();
    }
    ConfigFiles.Dynamic dynamic = server.config().following(upstream);
    CommitLibrary library = new CommitLibrary(server);
    library.reset();
    server.config().writeForStart(major, dynamic);
    sync.startedUnder(dynamic.syncNames());
    server.config().markLoaded();
    server.warnings().set(WarningCode.PENDING_RESTART, Optional.empty());
    new LogicalAnchor(server).removeUnlessPossible();
    new UnloggedTables(server).keep();
    Map<String, String> overrides = new LinkedHashMap<>(new RecoveryMinimums(server).raised());
    overrides.putAll(library.prepare(major));
    overrides.putAll(new VolatileDirectories(server).create());
    overrides.put(RestoreCommand.SETTING, archive.setting());
    server.files().keepFromOthers(server.settings().logFile());
    if (server.guard().start(command(overrides)) instanceof Guard.Answer.Refused(String reason)) {
      throw JobFailed.retry(ProblemCode.GUARD_REFUSED, "the guard refused to start: " + reason);
    }
  }

  /**
   * Removes stale lock files that PostgreSQL would not replace by itself. After a power loss, the
   * PID in a lock file may belong to an unrelated process, and PostgreSQL refuses to start while
   * that process exists. The same happens if the previous postmaster has exited but remains as a
   * zombie.
   *
   * <p>This is called when no process of the directory is left. No other postmaster can start in
   * the meantime, because the stale file stops it too.
   */
  private void removeLocksOfNobody() throws IOException {
    Layout layout = server.layout();
    Path socketLock = layout.socketLock(server.settings().endpoint().port());
    for (Path lock : List.of(layout.postmasterPid(), socketLock)) {
      if (server.processes().isOfNobody(lock)) {
        LOG.warn("Removed the stale lock file {}", lock);
        server.files().delete(lock);
      }
    }
  }

  private Guard.PostgresStart command(Map<String, String> overrides) throws IOException {
    List<String> command = new ArrayList<>(server.helpers().asServer());
    Layout layout = server.layout();
    command.add(server.settings().program("postgres"));
    command.addAll(RegentSettings.arguments(layout));
    overrides.forEach((key, value) -> command.addAll(List.of("-c", key + "=" + value)));
    return new Guard.PostgresStart(
        command,
        server.helpers().environment().entrySet().stream().map(Map.Entry::toString).toList(),
        layout.data().toString(),
        server.settings().logFile().toString());
  }

  private void awaitConsistency(long deaths) throws JobFailed, IOException {
    long start = server.waits().now();
    WorkWatch work =
        new WorkWatch(server.waits(), server.processes()::recovering, RECOVERING.patience());
    while (!isConsistent(start, deaths)) {
      if (work.hasStalled()) {
        throw JobFailed.retry(
            ProblemCode.START_TIMEOUT,
            "PostgreSQL does not answer, and recovery has made no progress for %s: %s"
                .formatted(DurationFormat.of(RECOVERING.patience()), logTail()));
      }
      Waits.pause(RECOVERING.stepAfter(Duration.ofNanos(server.waits().now() - start)));
    }
  }

  private boolean isConsistent(long start, long deaths) throws JobFailed, IOException {
    if (server.isStarting()) {
      return server.warmStandby().isPresent();
    }
    try {
      server.sql().run("SELECT 1");
      return true;
    } catch (JobFailed.Sql notYet) {
      server.sessions().dropWorking();
      if (isGone(start, deaths)) {
        throw JobFailed.retry(ProblemCode.DIED_AT_START, "PostgreSQL did not start: " + logTail());
      }
      return false;
    }
  }

  /**
   * Returns whether the start has failed. Processes are recognized by their working directory, and
   * on a busy machine a new one may need seconds to enter the data directory. Finding none
   * therefore counts only after the guard has reported an exit, or after {@link #SPAWN_LIMIT}.
   */
  private boolean isGone(long start, long deaths) {
    boolean reported = server.deaths().get() > deaths && server.waits().passed(start, EXIT_LIMIT);
    return (reported || server.waits().passed(start, SPAWN_LIMIT))
        && server.processes().left().isEmpty();
  }

  private void requireVersion() throws JobFailed, IOException {
    Path file = server.layout().data().resolve("PG_VERSION");
    String version = server.files().read(file).orElse("").strip();
    if (!version.equals(Integer.toString(major))) {
      throw JobFailed.stop(
          ProblemCode.WRONG_VERSION,
          "%s is of version '%s', the binaries in %s are %d"
              .formatted(server.layout().data(), version, server.settings().binDirectory(), major));
    }
  }

  private String logTail() throws IOException {
    Path log = server.settings().logFile();
    return server.files().isRegularFile(log)
        ? server.files().readTail(log, LOG_TAIL_BYTES).strip() + " (" + log + ")"
        : "no log in " + log;
  }
}
