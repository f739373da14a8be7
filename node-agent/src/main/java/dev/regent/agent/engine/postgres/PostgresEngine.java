package dev.regent.agent.engine.postgres;

import static dev.regent.agent.engine.postgres.server.JobRunner.done;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.archive.BacklogArchiver;
import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.auth.ClientAccess;
import dev.regent.agent.engine.postgres.auth.HbaReloader;
import dev.regent.agent.engine.postgres.auth.RolesCheck;
import dev.regent.agent.engine.postgres.commits.CommitChecks;
import dev.regent.agent.engine.postgres.commits.SubscriptionGaps;
import dev.regent.agent.engine.postgres.health.Observer;
import dev.regent.agent.engine.postgres.health.StandbyReadiness;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.primary.Bootstrap;
import dev.regent.agent.engine.postgres.primary.CheckpointJob;
import dev.regent.agent.engine.postgres.primary.PgBouncers;
import dev.regent.agent.engine.postgres.primary.PromotionJob;
import dev.regent.agent.engine.postgres.primary.Switchover;
import dev.regent.agent.engine.postgres.recovery.DelayedReplay;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.recovery.Replay;
import dev.regent.agent.engine.postgres.recovery.SlowStartWatch;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.recovery.SyncControl;
import dev.regent.agent.engine.postgres.recovery.WalReceiverStop;
import dev.regent.agent.engine.postgres.restore.RestoreSwap;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.LoginRepair;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ProgramVersion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.ServerTls;
import dev.regent.agent.engine.postgres.settings.PendingRestart;
import dev.regent.agent.engine.postgres.settings.SettingsCheck;
import dev.regent.agent.engine.postgres.settings.SettingsValidator;
import dev.regent.agent.engine.postgres.settings.SharedSettings;
import dev.regent.agent.engine.postgres.settings.SignedSettings;
import dev.regent.agent.engine.postgres.standby.Cascading;
import dev.regent.agent.engine.postgres.standby.Rejoin;
import dev.regent.agent.engine.postgres.upgrade.MajorUpgrade;
import dev.regent.agent.engine.postgres.upgrade.online.OnlineUpgrade;
import dev.regent.agent.engine.postgres.witness.WitnessLink;
import dev.regent.agent.guard.Guard;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.ServerInfo;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** The {@link Engine} for PostgreSQL 13 to 19. It dispatches each job to the class for it. */
public final class PostgresEngine implements ManagedEngine {
  /** How long a former primary delays its start: roughly the duration of a promotion. */
  private static final Duration SUCCESSOR_FIRST = Duration.ofMillis(500);

  private final ServerContext server;
  private final DataDirectory directory;
  private final SyncControl sync;
  private final Observer observer;
  private final SlowStartWatch starts;
  private final StandbyReadiness needs;
  private final PeriodicChecks checks;
  private final SharedSettings shared;
  private final DelayedReplay delay;
  private final Cascading cascading;
  private final UnarchivedWal unarchived;
  private final BacklogArchiver backlog;
  private final FollowJob following;
  private final SettingsValidator judge;
  private final PgBouncers pgbouncers;
  private final SubscriptionGaps subscriptions;
  private final MajorUpgrade upgrade;
  private final OnlineUpgrade online;
  private final WitnessLink witness;
  private final QuietPeriod quiet;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final JobRunner jobs = new JobRunner();

  /** The major version of the binaries. */
  private OptionalInt major = OptionalInt.empty();

  /** Whether this server is or just was a primary with a synchronous standby. Only jobs use it. */
  private boolean hasSuccessor;

  private PostgresEngine(ServerContext server) throws IOException {
    this.server = server;
    this.quiet = new QuietPeriod(server.waits());
    this.directory = DataDirectory.of(server);
    this.pgbouncers = new PgBouncers(server);
    this.subscriptions = new SubscriptionGaps(server);
    this.upgrade = new MajorUpgrade(server);
    this.online = new OnlineUpgrade(server);
    this.witness = new WitnessLink(server, this::changed);
    this.sync = new SyncControl(server);
    LoginRepair logins = new LoginRepair(server);
    this.observer = new Observer(server, logins, this::changed);
    HbaReloader rules = new HbaReloader(server);
    this.shared = new SharedSettings(server);
    this.delay = new DelayedReplay(server);
    this.cascading = new Cascading(server, directory);
    this.unarchived = new UnarchivedWal(server);
    this.backlog = new BacklogArchiver(server, unarchived);
    this.judge = new SettingsValidator(server, rules);
    this.checks = new PeriodicChecks(server, logins, jobs);
    this.following = new FollowJob(server, backlog, subscriptions, cascading);
    addChecks(logins, rules);
    this.starts = new SlowStartWatch(server);
    this.needs = new StandbyReadiness(server);
    server.guard().onPostgresGone(this::changed);
  }

  private void addChecks(LoginRepair logins, HbaReloader rules) {
    ServerTls tls = new ServerTls(server.settings());
    checks.add("its own roles", 2, new RolesCheck(server, logins));
    checks.add("pg_hba.conf", 1, rules);
    checks.add("the cluster's settings", 5, shared);
    checks.add("the apply delay", 5, delay);
    checks.add("the upstream standby", 1, session -> cascading.moveIfNeeded(session, jobs));
    checks.add("the WAL that is not archived", 1, backlog);
    checks.add("the server's certificate", 5, tls.check(server));
    checks.add("TLS for replication", 5, _ -> jobs.unlessBusy(() -> tls.renewStream(server)));
    checks.add("whether a restart is pending", 2, new PendingRestart(server));
    checks.add("the nodes' host names", 1, _ -> server.addresses().refresh(server.warnings()));
    checks.add("the server's settings", 10, new SettingsCheck(server));
    checks.add("whether commits are protected", 5, new CommitChecks(server));
    checks.add("whether commits wait in vain", 1, sync.release());
    checks.add("the subscriptions", 2, subscriptions);
    checks.add(
        "the settings that recovery needs",
        3,
        session -> jobs.unlessBusy(() -> new RecoveryMinimums(server).stopIfTooLow(session)));
    checks.add("the standby's progress", 1, following.stalls());
  }

  /**
   * Takes over any running server, after ending the helper processes of an earlier daemon (H3).
   *
   * @param nanos a monotonic clock
   * @throws IOException if the run directory cannot be used
   */
  public static PostgresEngine open(PostgresSettings settings, Guard guard, LongSupplier nanos)
      throws IOException {
    ServerContext server = ServerContext.create(settings, guard, nanos);
    server.helpers().endLeftovers();
    server.warnings().set(WarningCode.MOUNT_POINT, DataDirectory.of(server).mountPoint());
    return new PostgresEngine(server);
  }

  @Override
  public Observation observe() {
    boolean isUrgent = quiet.lasts();
    Observation look = observer.observe(isUrgent);
    PostgresStatus status = look.postgres().status();
    starts.saw(status);
    needs.runIfDue(status == PostgresStatus.STANDBY);
    if (status.answers() && !isUrgent) {
      checks.runIfDue();
    }
    return look.relaying(witness.report());
  }

  @Override
  public Warnings warnings() {
    return server.warnings();
  }

  /** Returns the signed settings, or empty in a cluster without a certificate authority. */
  public Optional<SignedSettings> signedSettings() {
    return shared.signed();
  }

  /** Returns what the last probes found, for monitoring tools. Never blocks. */
  public Optional<ServerInfo> serverInfo() {
    return observer.serverInfo();
  }

  /** Returns the server's context, for work outside the agent's jobs, such as backups. */
  public ServerContext server() {
    return server;
  }

  public PeriodicChecks checks() {
    return checks;
  }

  /** Returns how long the oldest waiting commit of a primary has waited. Never blocks. */
  public Optional<Duration> commitWait() {
    return observer.commitWait();
  }

  public boolean isChangingRole() {
    return quiet.lasts();
  }

  public KeptFiles keptFiles() {
    return new KeptFiles(server, jobs, unarchived);
  }

  public MajorUpgrade upgrade() {
    return upgrade;
  }

  public OnlineUpgrade onlineUpgrade() {
    return online;
  }

  /** Returns the PgBouncer instances to notify after promotion. */
  public PgBouncers pgbouncers() {
    return pgbouncers;
  }

  @Override
  public void setDataNodes(List<DataNodeSettings> dataNodes) {
    if (server.peers().learn(dataNodes)) {
      server.addresses().renew();
    }
  }

  @Override
  public void use(ServerSettings settings) {
    shared.use(settings);
  }

  @Override
  public void delay(Duration wanted) {
    delay.order(wanted);
  }

  @Override
  public void relay(Optional<WitnessOrder> order) {
    witness.obey(order);
  }

  public WitnessLink witness() {
    return witness;
  }

  @Override
  public List<String> problemsOf(ServerSettings settings) {
    List<String> refusals = shared.refusals(settings);
    return refusals.isEmpty() ? judge.problems(settings) : refusals;
  }

  @Override
  public void onChange(Runnable changed) {
    listeners.add(changed);
  }

  @Override
  public JobResult run(Job job) {
    if (job.isUrgent()) {
      quiet.begin();
    }
    try {
      return jobs.run(job, this::carryOut);
    } finally {
      quiet.endJob();
    }
  }

  @Override
  public void expireKept(Duration retention, Instant now) throws IOException {
    jobs.expireKept(directory, retention, now);
  }

  @Override
  public void close() {
    relay(Optional.empty());
    observer.close();
    checks.close();
    backlog.close();
    server.writers().close();
    server.sessions().close();
  }

  private JobResult carryOut(Job job) throws JobFailed, IOException {
    for (Job.Upstream source : job.sources()) {
      server.sessions().requireTrusted(source.endpoint());
    }
    server.sessions().beginJob();
    return switch (job) {
      case Job.Bootstrap() -> done(new Bootstrap(server)::run);
      case Job.Start() -> done(this::start);
      case Job.Cut cut -> done(() -> new WalReceiverStop(server, directory).cut(cut));
      case Job.FetchWal fetch -> done(() -> witness.fetch(fetch, starter()));
      case Job.Follow follow -> follow(follow);
      case Job.Replay() -> done(new Replay(server)::alone);
      case Job.Promote promote -> {
        subscriptions.promotingUnder(promote.initial());
        yield new PromotionJob(server, directory, sync).run(promote);
      }
      case Job.ApplySync apply -> {
        directory.keepStandbySignal();
        hasSuccessor = apply.rule().required() > 0 && !apply.rule().isBlocking();
        yield sync.apply(apply, new ClientAccess(server)::open);
      }
      case Job.Open() -> done(new ClientAccess(server)::open);
      case Job.Close() -> done(server::close);
      case Job.Checkpoint checkpoint -> done(() -> new CheckpointJob(server).run(checkpoint));
      case Job.StopForSwitchover stop -> {
        hasSuccessor &= !stop.drainsCopy();
        yield new Switchover(server, pgbouncers, online.drain(stop)).run(stop);
      }
      case Job.Restart _ -> done(this::restart);
      case Job.CopyAnew copy -> {
        backlog.follow(copy.follow().upstream().endpoint());
        yield done(() -> rejoin().reinitialize(copy));
      }
      case Job.RestoreStep step -> done(() -> restoreStep(step));
      case Job.UpgradeStep step -> done(() -> upgradeStep(step));
      case Job.Reload _ -> done(new SettingsCheck(server)::reload);
      case Job.Kill() -> done(server::kill);
    };
  }

  private JobResult follow(Job.Follow job) throws JobFailed, IOException {
    hasSuccessor = false;
    return done(() -> following.run(job, rejoin()));
  }

  /**
   * Starts the server. A former primary first waits for its standby's promotion, which would take
   * 50% longer if the two shared CPUs or disks. No client is waiting for this start.
   */
  private void start() throws JobFailed, IOException {
    if (hasSuccessor) {
      hasSuccessor = false;
      Waits.pause(SUCCESSOR_FIRST);
    }
    starter().startAlone();
  }

  private void restoreStep(Job.RestoreStep step) throws JobFailed, IOException {
    // Do not delay the start: if the restored copy is on this node, clients are waiting for it.
    hasSuccessor &= step.kind() == NodeTask.Kind.ARCHIVE_LAST_WAL;
    new RestoreSwap(server).run(step);
  }

  private void upgradeStep(Job.UpgradeStep step) throws JobFailed, IOException {
    // Do not delay the start: no other node is being promoted, and clients wait for this one.
    hasSuccessor &= step.kind() == Job.UpgradeStep.Kind.INVENTORY;
    quiet.begin();
    try {
      if (step.upgrade().online().isPresent()) {
        online.run(step);
      } else {
        upgrade.run(step, this::starter);
      }
    } finally {
      if (step.kind() == Job.UpgradeStep.Kind.SWITCH) {
        major = OptionalInt.empty();
      }
    }
  }

  private void restart() throws JobFailed, IOException {
    hasSuccessor = false;
    pgbouncers.pauseForRestart();
    FastShutdown.forRestart(server);
  }

  private Starter starter() throws JobFailed, IOException {
    // While no server was running, the container may have been recreated from another image.
    if (major.isEmpty()
        || (server.settings().container().isPresent()
            && server.processes().postmaster().isEmpty())) {
      major = OptionalInt.of(ProgramVersion.majorOf(server));
    }
    return new Starter(server, directory, sync, major.getAsInt());
  }

  private Rejoin rejoin() throws JobFailed, IOException {
    return new Rejoin(server, directory, starter(), unarchived);
  }

  private void changed() {
    listeners.forEach(Runnable::run);
  }
}
