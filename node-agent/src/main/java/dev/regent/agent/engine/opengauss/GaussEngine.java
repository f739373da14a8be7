package dev.regent.agent.engine.opengauss;

import static dev.regent.agent.engine.postgres.server.JobRunner.done;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.guard.Guard;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** The engine for openGauss. It passes jobs and probes to the classes that implement them. */
public final class GaussEngine implements ManagedEngine {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(1);

  private static final String NO_WITNESS_WAL =
      "a witness cannot keep the WAL of openGauss; run regent witness-wal disable";
  private final Warnings warnings = new Warnings();
  private final JobRunner jobs = new JobRunner();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final GaussServer server;
  private final GaussConfig config;
  private final GaussRecovery recovery;
  private final GaussPrimary primary;
  private final GaussBuild build;
  private final GaussFollowing following;
  private final GaussObserver observer;
  private final RecordedRoles recorded;

  /**
   * Takes over any running server, after ending the helper processes of an earlier daemon (H3).
   *
   * @param nanos a monotonic clock
   * @throws IOException if the run directory cannot be used, or there is no other data node
   */
  public GaussEngine(PostgresSettings settings, Guard guard, LongSupplier nanos)
      throws IOException {
    if (settings.peers().isEmpty()) {
      throw new IOException("openGauss is a primary only beside a standby; name two data-nodes");
    }
    server = GaussServer.of(settings, nanos);
    server.helpers().endLeftovers();
    config =
        new GaussConfig(
            server,
            GaussLinks.of(
                settings, GaussFile.read(server.files(), server.layout().startedBefore())),
            new Gsql(server));
    recovery = new GaussRecovery(server, config, guard);
    primary = new GaussPrimary(server, config, recovery);
    build = new GaussBuild(server, config, recovery);
    following = new GaussFollowing(build);
    recorded = new RecordedRoles(server, warnings);
    Runnable changed = () -> listeners.forEach(Runnable::run);
    observer = new GaussObserver(config, warnings, changed);
    guard.onPostgresGone(changed);
  }

  @Override
  public Observation observe() {
    Observation seen = observer.observe();
    recorded.saw(seen.postgres());
    return seen;
  }

  @Override
  public JobResult run(Job job) {
    return jobs.run(job, this::carryOut);
  }

  private JobResult carryOut(Job job) throws JobFailed, IOException {
    return switch (job) {
      case Job.Bootstrap() -> done(build::bootstrap);
      case Job.Start() -> done(recovery::startAlone);
      case Job.Cut(var revision, _) -> done(() -> recovery.cut(revision));
      case Job.Follow follow -> done(() -> following.follow(follow, false));
      case Job.Reinitialize copy -> done(() -> following.follow(copy.follow(), true));
      case Job.FetchWal _ -> throw JobFailed.stop(ProblemCode.WITNESS_FETCH, NO_WITNESS_WAL);
      case Job.Replay() -> done(recovery::exhaust);
      case Job.Promote promote -> {
        recorded.promoted();
        yield primary.promote(promote);
      }
      case Job.ApplySync apply -> {
        JobResult inForce = primary.apply(apply);
        if (apply.opens()) {
          config.admit(true);
        }
        yield inForce;
      }
      case Job.Open() -> done(() -> config.admit(true));
      case Job.Close() -> done(() -> config.admit(false));
      case Job.Checkpoint _ -> done(primary::checkpoint);
      case Job.StopForSwitchover stop -> primary.stop(stop);
      case Job.Restart _ -> done(this::stop);
      case Job.RestoreStep _ -> done(recovery::kill);
      case Job.UpgradeStep _ ->
          throw JobFailed.stop(ProblemCode.UPGRADE_FAILED, "Regent cannot upgrade openGauss");
      case Job.Reload _ -> done(this::reload);
      case Job.Kill() -> done(recovery::kill);
    };
  }

  private void reload() throws JobFailed, IOException {
    config.writeRules(config.isOpen());
    config.reload();
  }

  private void stop() throws JobFailed, IOException {
    if (!server.stop(STOP_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.STILL_STOPPING,
          "openGauss has not stopped within " + DurationFormat.of(STOP_LIMIT));
    }
  }

  /**
   * Warns about a data node that has no {@code replconninfo} setting here (see {@link GaussLinks}),
   * but does not add one. A primary admits every node in those settings without a password, so they
   * are derived from this node's own configuration file alone, and never from the ledger.
   */
  @Override
  public void setDataNodes(List<DataNodeSettings> dataNodes) {
    warnings.set(
        WarningCode.UNLINKED,
        dataNodes.stream()
            .map(DataNodeSettings::node)
            .filter(node -> !node.equals(server.settings().node()) && !config.links().has(node))
            .findFirst()
            .map(node ->
                "no link to " + node + ": write it into cluster.conf, and restart this daemon"));
  }

  /** Does nothing, because {@link #problemsOf} refuses all cluster-wide settings. */
  @Override
  public void use(ServerSettings settings) {}

  @Override
  public void relay(Optional<WitnessOrder> order) {
    warnings().set(WarningCode.WITNESS_WAL, order.map(_ -> NO_WITNESS_WAL));
  }

  @Override
  public List<String> problemsOf(ServerSettings settings) {
    return settings.characters() == 0
        ? List.of()
        : List.of(
            "openGauss has settings and rules in its own files: gs_guc set, then regent reload");
  }

  @Override
  public void delay(Duration delay) {
    warnings.set(
        WarningCode.NOT_DELAYED,
        Optional.of("Regent does not delay openGauss: this standby applies at once")
            .filter(_ -> delay.isPositive()));
  }

  @Override
  public void onChange(Runnable changed) {
    listeners.add(changed);
  }

  @Override
  public Warnings warnings() {
    return warnings;
  }

  @Override
  public void expireKept(Duration retention, Instant now) throws IOException {
    jobs.expireKept(server.directory(), retention, now);
  }

  @Override
  public void close() {
    observer.close();
    config.sql().close();
  }
}
