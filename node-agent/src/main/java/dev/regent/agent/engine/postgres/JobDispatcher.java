package dev.regent.agent.engine.postgres;

import static dev.regent.agent.engine.postgres.server.JobRunner.done;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.BacklogArchiver;
import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.auth.ClientAccess;
import dev.regent.agent.engine.postgres.commits.SubscriptionGaps;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.primary.Bootstrap;
import dev.regent.agent.engine.postgres.primary.CheckpointJob;
import dev.regent.agent.engine.postgres.primary.PgBouncers;
import dev.regent.agent.engine.postgres.primary.PromotionJob;
import dev.regent.agent.engine.postgres.primary.Switchover;
import dev.regent.agent.engine.postgres.recovery.Replay;
import dev.regent.agent.engine.postgres.recovery.SettingsLowering;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.recovery.SyncControl;
import dev.regent.agent.engine.postgres.recovery.WalReceiverStop;
import dev.regent.agent.engine.postgres.restore.RestoreSwap;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.ProgramVersion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.settings.SettingsCheck;
import dev.regent.agent.engine.postgres.standby.Cascading;
import dev.regent.agent.engine.postgres.standby.Rejoin;
import dev.regent.agent.engine.postgres.upgrade.MajorUpgrade;
import dev.regent.agent.engine.postgres.upgrade.online.OnlineUpgrade;
import dev.regent.agent.engine.postgres.witness.WitnessLink;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes each job of a {@link PostgresEngine} to the class for it. One job runs at a time. */
final class JobDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(JobDispatcher.class);

  /** How long a former primary delays its start: roughly the duration of a promotion. */
  private static final Duration SUCCESSOR_FIRST = Duration.ofMillis(500);

  private final ServerContext server;
  private final WitnessLink witness;
  private final QuietPeriod quiet;
  private final DataDirectory directory;
  private final PgBouncers pgbouncers;
  private final SubscriptionGaps subscriptions;
  private final MajorUpgrade upgrade;
  private final OnlineUpgrade online;
  private final SyncControl sync;
  private final Cascading cascading;
  private final UnarchivedWal unarchived;
  private final BacklogArchiver backlog;
  private final FollowJob following;

  private volatile Supplier<AcknowledgedWal> acknowledged = () -> AcknowledgedWal.NONE;

  /** The major version of the binaries. */
  private OptionalInt major = OptionalInt.empty();

  /** Whether this server is or just was a primary with a synchronous standby. */
  private boolean hasSuccessor;

  JobDispatcher(ServerContext server, WitnessLink witness, QuietPeriod quiet) throws IOException {
    this.server = server;
    this.witness = witness;
    this.quiet = quiet;
    this.directory = DataDirectory.of(server);
    this.pgbouncers = new PgBouncers(server);
    this.subscriptions = new SubscriptionGaps(server);
    this.upgrade = new MajorUpgrade(server);
    this.online = new OnlineUpgrade(server);
    this.sync = new SyncControl(server);
    this.cascading = new Cascading(server, directory);
    this.unarchived = new UnarchivedWal(server);
    this.backlog = new BacklogArchiver(server, unarchived);
    this.following = new FollowJob(server, backlog, subscriptions, cascading);
    // An earlier daemon may have died in the middle of joining a primary.
    new ArchiveGate(server).close();
  }

  DataDirectory directory() {
    return directory;
  }

  PgBouncers pgbouncers() {
    return pgbouncers;
  }

  SubscriptionGaps subscriptions() {
    return subscriptions;
  }

  MajorUpgrade upgrade() {
    return upgrade;
  }

  OnlineUpgrade online() {
    return online;
  }

  SyncControl sync() {
    return sync;
  }

  Cascading cascading() {
    return cascading;
  }

  UnarchivedWal unarchived() {
    return unarchived;
  }

  BacklogArchiver backlog() {
    return backlog;
  }

  FollowJob following() {
    return following;
  }

  void readAcknowledgedFrom(Supplier<AcknowledgedWal> source) {
    acknowledged = source;
  }

  JobResult carryOut(Job job) throws JobFailed, IOException {
    for (Job.Upstream source : job.sources()) {
      server.sessions().requireTrusted(source.endpoint());
    }
    server.sessions().beginJob();
    return switch (job) {
      case Job.Bootstrap() -> done(new Bootstrap(server)::run);
      case Job.Start() -> done(this::start);
      case Job.Cut cut -> done(() -> new WalReceiverStop(server, directory).cut(cut));
      case Job.FetchWal fetch -> done(() -> witness.fetch(fetch, starter(), acknowledged.get()));
      case Job.Follow follow -> follow(follow);
      case Job.Replay() -> done(new Replay(server)::alone);
      case Job.Promote promote -> {
        subscriptions.promotingUnder(promote.initial());
        witness.expectPromotion();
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
      case Job.StopForSwitchover stop -> stopForSwitchover(stop);
      case Job.Restart restart -> done(() -> restart(restart));
      case Job.Reinitialize copy -> {
        backlog.follow(copy.follow().upstream().endpoint());
        yield join(() -> rejoin().reinitialize(copy));
      }
      case Job.RestoreStep step -> done(() -> restoreStep(step));
      case Job.UpgradeStep step -> done(() -> upgradeStep(step));
      case Job.Reload _ -> done(new SettingsCheck(server)::reload);
      case Job.Kill() -> done(server::kill);
    };
  }

  private JobResult stopForSwitchover(Job.StopForSwitchover job) throws JobFailed, IOException {
    hasSuccessor &= !job.drainsCopy();
    witness.holdAwake(true);
    try {
      return new Switchover(server, pgbouncers, online.drain(job)).run(job);
    } finally {
      witness.holdAwake(false);
    }
  }

  private JobResult follow(Job.Follow job) throws JobFailed, IOException {
    hasSuccessor = false;
    return join(() -> following.run(job, rejoin()));
  }

  /**
   * Runs a job that may let the server read the archive. If the job fails or is canceled, that
   * ends, because a server that waits for the archive may not answer the role change (A3).
   */
  private JobResult join(JobRunner.Step step) throws JobFailed, IOException {
    try {
      return done(step);
    } catch (JobFailed | IOException failed) {
      boolean isCancelled = Thread.interrupted();
      try {
        new ArchiveGate(server).close();
      } catch (IOException notClosed) {
        LOG.warn("Could not end the server's use of the archive: {}", Failure.describe(notClosed));
      } finally {
        if (isCancelled) {
          Thread.currentThread().interrupt();
        }
      }
      throw failed;
    }
  }

  /**
   * Starts the server. A former primary first waits briefly, to let its standby's promotion finish.
   * The promotion would take 50% longer if it shared CPUs or disks with this start, for which no
   * client is waiting.
   */
  private void start() throws JobFailed, IOException {
    if (hasSuccessor) {
      hasSuccessor = false;
      Waits.pause(SUCCESSOR_FIRST);
    }
    starter().startAlone();
  }

  private void restoreStep(Job.RestoreStep step) throws JobFailed, IOException {
    // Cancel the delay of the next start, unless this step only archives the last WAL. After the
    // other steps, the restored copy may be on this node, and then clients are waiting for its
    // start.
    hasSuccessor &= step.kind() == NodeTask.Kind.ARCHIVE_LAST_WAL;
    new RestoreSwap(server).run(step);
  }

  private void upgradeStep(Job.UpgradeStep step) throws JobFailed, IOException {
    // Cancel the delay of the next start, unless this is the step INVENTORY, which runs before the
    // primary stops. After the other steps, no other node is being promoted, and clients are
    // waiting for this server.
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

  private void restart(Job.Restart job) throws JobFailed, IOException {
    hasSuccessor = false;
    pgbouncers.pauseForRestart();
    FastShutdown.forRestart(server);
    // A stop that no command has ordered must leave no WAL that the standbys lack.
    if (!job.ordered().equals(Revision.NONE)) {
      new SettingsLowering(server).record(directory);
    }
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
    return new Rejoin(server, directory, starter(), unarchived, acknowledged);
  }
}
