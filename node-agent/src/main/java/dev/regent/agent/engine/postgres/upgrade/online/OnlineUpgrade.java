package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.primary.Switchover;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.CopyConversion;
import dev.regent.agent.engine.postgres.upgrade.TrialServer;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.upgrade.OnlineProgress;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * This node's part in an online upgrade: its preparation, its copy ({@link CopyServer}), the jobs
 * of a switch, and the clean-up. A switch exchanges the live server and the copy. The source is the
 * node of the primary, whose copy the standbys' copies follow.
 *
 * <p>A lock lets only one of these tasks change the node at a time. Thread-safe.
 */
public final class OnlineUpgrade {
  private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(5);
  private static final Duration LOCK_LIMIT = Duration.ofSeconds(30);

  private final ServerContext server;
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile Optional<OnlinePlan> staged;
  private Optional<CopyKeeper> keeper = Optional.empty();
  private volatile Optional<Handover> handover = Optional.empty();

  /**
   * The revision that began the upgrade stage in which a switch last took control of the copy.
   * {@link #maintain} leaves the copy alone until this node's ledger shows a later stage.
   */
  private Revision heldAt = Revision.NONE;

  private volatile boolean isPreparedForSwitch;

  public OnlineUpgrade(ServerContext server) throws IOException {
    this.server = server;
    this.staged = OnlinePlan.read(server.layout());
  }

  /** Returns a failure that ends the upgrade, or the switch that is under way. */
  static JobFailed failed(String why) {
    return JobFailed.stop(ProblemCode.UPGRADE_FAILED, why);
  }

  /** Returns a failure after which the same step is tried again. */
  static JobFailed notNow(String why) {
    return JobFailed.retry(ProblemCode.UPGRADE_FAILED, why);
  }

  static void requireNone(List<String> obstacles) throws JobFailed {
    if (!obstacles.isEmpty()) {
      throw failed(obstacles.getFirst());
    }
  }

  /**
   * Makes the node ready for an upgrade, and returns the new system identifier.
   *
   * @param systemId the identifier that this method has returned on the primary; absent on the
   *     primary itself, which creates the new cluster
   */
  public SystemId prepare(int to, Path binaries, Optional<SystemId> systemId)
      throws JobFailed, IOException {
    try (var _ = locked()) {
      if (new CopyDirectory(server, to).exists()) {
        throw failed(
            "this node still has the copy of an earlier upgrade; see regent status, and try again");
      }
      forget();
      SystemId id =
          systemId.isPresent() ? systemId.get() : new CopyConversion(server).prepare(binaries, to);
      store(
          new OnlinePlan(
              new UpgradePlan(Versions.of(server.layout()), to, id),
              server.settings().binDirectory(),
              binaries,
              0));
      return id;
    }
  }

  /** Removes this node's preparation, unless the work on the copy has already begun. */
  public void cancel(SystemId systemId) throws JobFailed, IOException {
    try (var _ = locked()) {
      if (keeper.isEmpty()
          && staged.filter(own -> own.plan().systemId().equals(systemId)).isPresent()) {
        forget();
      }
    }
  }

  /**
   * Keeps the copy up to date, which can take hours the first time. The copy's server ends with the
   * calling thread.
   *
   * @return whether this node is the source, and has found all copies synchronized
   * @throws JobFailed that cannot be retried, with {@code upgrade-failed}, if the upgrade has to
   *     end
   */
  public boolean maintain(Upgrade upgrade) throws JobFailed, IOException {
    try (var _ = locked()) {
      OnlinePlan own =
          own(upgrade)
              .orElseThrow(() ->
                  notNow(
                      "this node joined after the upgrade had started, so it has no copy; remove"
                          + " the node, or end the upgrade"));
      if (!upgrade.since().isAbove(heldAt) || !isInPlace(own, upgrade)) {
        return false;
      }
      endHandover();
      own.rememberBinaries(server, upgrade);
      return keeper(own, upgrade.inactiveVersion()).maintain(upgrade);
    }
  }

  private boolean isInPlace(OnlinePlan own, Upgrade upgrade) {
    // This node's count of switches can be lower than the ledger's. If a switch is undone before
    // this node has carried it out, the ledger counts both the switch and the switch back, and this
    // node counts neither.
    return own.switches() <= upgrade.switches()
        && ControlFile.systemIdOf(server.files(), server.layout().data())
            .equals(Optional.of(upgrade.activeSystemId()));
  }

  /** Gives the copy this node's current configuration, and returns the obstacles to a switch. */
  public List<String> prepareSwitch(Upgrade upgrade) throws JobFailed, IOException {
    isPreparedForSwitch = false;
    List<String> obstacles = new ArrayList<>(refreshAndCheck(upgrade));
    CopyServer copy;
    try (var _ = locked()) {
      copy = runningCopy(upgrade);
    }
    obstacles.addAll(
        TrialServer.obstacles(
            server, copy.server().settings().binDirectory(), upgrade.inactiveVersion()));
    if (!obstacles.isEmpty() || !upgrade.source().equals(server.settings().node())) {
      return List.copyOf(obstacles);
    }
    if (upgrade.stage() != Upgrade.Stage.REPLICATING) {
      return List.of("the rows cannot be compared until the copies are synchronized; try again");
    }
    // This can take hours, so it holds no lock, and the other checks are repeated after it.
    Optional<String> tables = ContentComparison.differences(copy);
    if (tables.isPresent()) {
      return List.of(
          ("the copy differs in the rows of %s; correct them on the copy with %s,"
                  + " or end the upgrade with %s")
              .formatted(
                  tables.get(),
                  copy.psqlCommand(),
                  upgrade.isCommitted() ? "--finish" : "--abort"));
    }
    obstacles = refreshAndCheck(upgrade);
    isPreparedForSwitch = obstacles.isEmpty();
    return List.copyOf(obstacles);
  }

  private List<String> refreshAndCheck(Upgrade upgrade) throws JobFailed, IOException {
    try (var _ = locked()) {
      CopyServer copy = runningCopy(upgrade);
      requireNone(new ReplicationChecks(server).restoreCommand().stream().toList());
      copy.directory()
          .refreshConfiguration(
              copy.server().settings().binDirectory(), copy.server().layout().run());
      try (SqlSession session = copy.server().sessions().fresh()) {
        session.runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
      }
      if (!upgrade.source().equals(server.settings().node())) {
        return List.of();
      }
      try (Handover trial = Handover.open(copy, upgrade.switches())) {
        return trial.obstacles();
      }
    }
  }

  private CopyServer runningCopy(Upgrade upgrade) throws JobFailed {
    return own(upgrade)
        .filter(own -> isInPlace(own, upgrade))
        .flatMap(_ -> keeper)
        .map(CopyKeeper::copy)
        .filter(CopyServer::isRunning)
        .orElseThrow(() -> failed("the copy is not running; regent status shows why"));
  }

  /**
   * Does one step of a switch. Until the ledger has committed the change of version, a failure
   * cancels the switch. After that, a failed step is tried again.
   */
  public void run(Job.UpgradeStep step) throws JobFailed, IOException {
    boolean isCommitted = step.kind() == Job.UpgradeStep.Kind.SWITCH;
    try (var _ = locked()) {
      if (isCommitted) {
        exchange(step.upgrade());
      } else {
        beginHandover(step.upgrade());
      }
    } catch (JobFailed | IOException failed) {
      throw isCommitted ? notNow(Failure.describe(failed)) : failed(Failure.describe(failed));
    }
  }

  private void beginHandover(Upgrade upgrade) throws JobFailed, IOException {
    heldAt = upgrade.since();
    endHandover();
    if (!isPreparedForSwitch) {
      throw failed("the copies were not checked; use regent upgrade-postgres for the switch");
    }
    isPreparedForSwitch = false;
    handover = Optional.of(Handover.open(runningCopy(upgrade), upgrade.switches()));
    requireNone(handover.get().obstacles());
    handover.get().prepare();
  }

  /**
   * Returns what the primary must do while it shuts down for a switch, so that the copy has every
   * change. A shutdown for any other purpose needs no such steps.
   */
  public Switchover.Drain drain(Job.StopForSwitchover stop) throws JobFailed {
    if (!stop.drainsCopy()) {
      return Switchover.Drain.NONE;
    }
    return handover.orElseThrow(() -> failed("the daemon was restarted during the switch"));
  }

  /** Exchanges the two data directories. Every step can be repeated after a crash. */
  private void exchange(Upgrade upgrade) throws JobFailed, IOException {
    DataDirectory live = DataDirectory.of(server);
    if (own(upgrade).isEmpty() && live.isAbsent()) {
      return;
    }
    OnlinePlan own =
        own(upgrade)
            .orElseThrow(() ->
                failed(
                    ("this node has no copy with PostgreSQL %d; set"
                                + " bin-directory to those binaries, and empty")
                            .formatted(upgrade.activeVersion())
                        + " the data directory"));
    if (upgrade.switches() < own.switches()) {
      throw failed("the coordinator's instruction is older than this node's last switch");
    }
    if (upgrade.switches() > own.switches()) {
      store(own.after(upgrade.switches()));
    }
    CopyServer next = keeper(own, upgrade.activeVersion()).copy();
    keeper = Optional.empty();
    endHandover();
    next.server().processes().signalPostmaster(Libc.SIGINT);
    if (ControlFile.systemIdOf(server.files(), server.layout().data())
        .filter(upgrade::hasReplaced)
        .isPresent()) {
      setAside(upgrade.inactiveVersion());
    }
    server.settings().binaries().use(own.binaries(upgrade.activeVersion()));
    if (live.isAbsent() && next.directory().exists()) {
      next.stop();
      DataDirectory.of(next.server()).keepStandbySignal();
      live.replaceAbsent(next.directory().path());
    }
  }

  private void setAside(int major) throws JobFailed, IOException {
    DataDirectory.of(server).requireOurs();
    server.kill();
    // These files describe the replication slots and the archive of the version that is set aside.
    server.files().deleteUnsynced(server.layout().slotNotes());
    server.files().deleteUnsynced(server.layout().archivedNote());
    server.files().rename(server.layout().place(), new CopyDirectory(server, major).path());
  }

  /**
   * On the primary, removes the upgrade's objects from the databases, once the copy is given up.
   */
  public void uninstall() throws JobFailed, IOException {
    Publisher publisher = new Publisher(server);
    // Drop the slots once before taking the lock. That also ends a build of the copy, which holds
    // the lock while it waits for a new slot.
    publisher.dropSlots();
    try (var _ = locked()) {
      if (!server.waits().until(publisher::dropSlots, Duration.ofMillis(50), LOCK_LIMIT)) {
        throw notNow("the upgrade's replication slots are still in use");
      }
      publisher.uninstall();
    }
  }

  /**
   * Returns whether this node has a prepared or unfinished upgrade, which {@link #tidy} may have to
   * clean up.
   */
  public boolean isStaged() {
    return staged.isPresent();
  }

  /**
   * Deletes the copy once the upgrade has ended or is finishing. A copy that has served clients is
   * kept aside instead, unless an operator gave it up (U9). Call this only while the live server is
   * in use (D1).
   */
  public void tidy(Upgrade upgrade) throws JobFailed, IOException {
    boolean hasEnded = !upgrade.isRunning() || upgrade.stage() == Upgrade.Stage.FINISHING;
    if (!hasEnded || own(upgrade).filter(own -> isInPlace(own, upgrade)).isEmpty()) {
      return;
    }
    CopyDirectory copy = new CopyDirectory(server, upgrade.inactiveVersion());
    copy.kill();
    if (!new Publisher(server).dropSlots()) {
      return;
    }
    try (var _ = locked()) {
      new CopyConversion(server).delete();
      if (upgrade.switches() > 0 && upgrade.online().flatMap(OnlineProgress::failure).isPresent()) {
        copy.keep();
      } else {
        copy.delete();
      }
      server
          .settings()
          .binaries()
          .upgradeTo(server.layout(), upgrade.activeVersion(), server.settings().binDirectory());
      forget();
    }
  }

  private Optional<OnlinePlan> own(Upgrade upgrade) {
    return staged.filter(own -> own.plan().equals(upgrade.plan()));
  }

  private CopyKeeper keeper(OnlinePlan own, int major) throws IOException {
    if (keeper.filter(known -> known.copy().directory().major() == major).isEmpty()) {
      keeper = Optional.of(new CopyKeeper(CopyServer.of(server, own, major)));
    }
    return keeper.orElseThrow();
  }

  private void endHandover() {
    handover.ifPresent(Handover::close);
    handover = Optional.empty();
  }

  private void store(OnlinePlan next) throws IOException {
    next.write(server.layout());
    staged = Optional.of(next);
  }

  private void forget() throws IOException {
    endHandover();
    new CopyConversion(server).delete();
    server.files().delete(OnlinePlan.file(server.layout()));
    staged = Optional.empty();
    keeper = Optional.empty();
    heldAt = Revision.NONE;
    isPreparedForSwitch = false;
  }

  private interface Held extends AutoCloseable {
    @Override
    void close();
  }

  private Held locked() throws JobFailed {
    try {
      if (!lock.tryLock(LOCK_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw notNow("this node is busy with its copy; try again later");
      }
      return lock::unlock;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw JobFailed.retry(ProblemCode.CANCELLED, "the work on the upgrade was canceled");
    }
  }
}
