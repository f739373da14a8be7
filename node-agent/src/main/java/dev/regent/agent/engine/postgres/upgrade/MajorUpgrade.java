package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.recovery.Replay;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.StagedUpgrade.Progress;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;

/**
 * This node's part in a major upgrade in place: the preparation, the steps that the node must do at
 * each stage of the upgrade that the ledger records, and the clean-up. Only one of these runs at a
 * time. Thread-safe.
 */
public final class MajorUpgrade {
  private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(30);
  private static final Duration REPLAY_PATIENCE = Duration.ofSeconds(1);
  private static final Duration STEP = Duration.ofMillis(5);

  private final ServerContext server;
  private final Workspace space;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<StagedUpgrade> staged;
  private Optional<Inventory> inventory = Optional.empty();

  /** The upgrade whose new directory contains only its configuration files so far. */
  private Optional<UpgradePlan> begun = Optional.empty();

  /**
   * The database cluster's properties, such as its encoding, and its relations, as the primary read
   * them just before it stopped. The files of these relations are hard-linked into the new data
   * directory. Those of a relation that was created later are copied instead.
   */
  private record Inventory(UpgradePlan plan, ClusterTraits traits, Relations relations) {}

  public MajorUpgrade(ServerContext server) throws IOException {
    this.server = server;
    this.space = Workspace.forUpgrade(server);
    this.staged = StagedUpgrade.read(server.layout());
  }

  static JobFailed failed(String why) {
    return JobFailed.stop(ProblemCode.UPGRADE_FAILED, why);
  }

  /**
   * Makes the node ready for an upgrade, and returns the new system identifier.
   *
   * @param systemId the identifier that this method has returned on the primary; absent on the
   *     primary itself, which creates the new cluster
   */
  public SystemId prepare(int to, Path binaries, Optional<SystemId> systemId)
      throws JobFailed, IOException {
    lock.lock();
    try {
      if (staged.filter(one -> one.progress() != Progress.PREPARED).isPresent()) {
        throw failed(
            "this node has not finished the previous upgrade; see regent status, and try again");
      }
      forget();
      space.create();
      SystemId id =
          systemId.isPresent()
              ? systemId.get()
              : new ScratchCluster(space, space.newCatalogs(), binaries, to)
                  .create(ClusterTraits.read(server));
      // A checkpoint and a sync now leave less to write while clients wait.
      checkpoint();
      NewDirectory.sync(server, List.of(space.root()));
      store(
          new StagedUpgrade(
              new UpgradePlan(Versions.of(server.layout()), to, id), binaries, Progress.PREPARED));
      return id;
    } finally {
      lock.unlock();
    }
  }

  /** Removes this node's preparation, unless a step of the upgrade has already begun here. */
  public void cancel(SystemId systemId) throws IOException {
    lock.lock();
    try {
      if (staged
          .filter(
              one -> one.progress() == Progress.PREPARED && one.plan().systemId().equals(systemId))
          .isPresent()) {
        forget();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Does one step. A failure aborts the upgrade (U3), except in the step {@code SWITCH}, which is
   * retried. That step exchanges the data directories, and runs only after the ledger has decided
   * which version is to serve.
   */
  public void run(Job.UpgradeStep step, Starters starters) throws JobFailed, IOException {
    lock.lock();
    try {
      Optional<StagedUpgrade> own = staged.filter(one -> one.plan().equals(step.upgrade().plan()));
      switch (step.kind()) {
        case INVENTORY -> takeInventory(begin(own));
        case CONVERT -> convert(begin(own), starters.get());
        case FLUSH -> {
          StagedUpgrade started = begin(own);
          flush(starters.get());
          beginDirectory(started);
        }
        case LINK -> link(begin(own), step.upgrade().source());
        case SWITCH -> exchange(step.upgrade(), own);
      }
    } catch (JobFailed | IOException failed) {
      String why = Failure.describe(failed);
      throw step.kind() == Job.UpgradeStep.Kind.SWITCH
          ? JobFailed.retry(ProblemCode.UPGRADE_FAILED, why)
          : failed(why);
    } finally {
      lock.unlock();
    }
  }

  private void exchange(Upgrade upgrade, Optional<StagedUpgrade> own)
      throws JobFailed, IOException {
    if (upgrade.isCommitted()) {
      new UpgradeSwap(server).run(upgrade, own.filter(one -> one.progress() == Progress.LINKED));
      return;
    }
    if (own.isPresent()) {
      // Record that the new directory no longer counts as complete, so that a late instruction from
      // before the abort cannot move that directory into place again.
      store(own.get().at(Progress.STARTED));
    }
    new UpgradeSwap(server).undo(upgrade, own);
  }

  /** Provides the {@link Starter} of the old version's server. */
  public interface Starters {
    Starter get() throws JobFailed, IOException;
  }

  private StagedUpgrade begin(Optional<StagedUpgrade> own) throws JobFailed, IOException {
    if (own.isEmpty()) {
      throw failed("this node was not prepared for the upgrade; run regent upgrade-postgres again");
    }
    return own.get().progress() == Progress.PREPARED
        ? store(own.get().at(Progress.STARTED))
        : own.get();
  }

  private void takeInventory(StagedUpgrade own) throws JobFailed, IOException {
    List<String> obstacles = new PrimaryChecks(server).obstacles();
    if (!obstacles.isEmpty()) {
      throw failed(obstacles.getFirst());
    }
    Relations relations = Relations.ofLiveServer(space);
    inventory = Optional.of(new Inventory(own.plan(), ClusterTraits.read(server), relations));
  }

  /**
   * Runs pg_upgrade and offers the resulting bundle, a ZIP file with the upgraded catalogs, to the
   * standbys ({@link BundleTransfer}). The old server is started in recovery meanwhile, so that the
   * standbys can read the bundle through it, and so that it can be promoted again after an abort.
   */
  private void convert(StagedUpgrade own, Starter starter) throws JobFailed, IOException {
    Inventory known =
        inventory
            .filter(one -> one.plan().equals(own.plan()))
            .orElseThrow(() -> failed("the daemon was restarted during the upgrade"));
    inventory = Optional.empty();
    var next = new ScratchCluster(space, space.newCatalogs(), own.binaries(), own.plan().to());
    Conversion conversion = new Conversion(next, own.plan().from(), known.traits());
    ControlFile control = conversion.copyCatalogs(server.layout().data(), known.relations());
    try (ExecutorService beside =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("pg-upgrade").factory())) {
      Future<ControlFile> packed =
          beside.submit(() -> {
            conversion.upgradeOnSameTimeline(server.layout().data(), control);
            conversion.pack(control, known.relations());
            return control;
          });
      try {
        starter.launchAlone();
        beginDirectory(own);
        await(packed);
      } finally {
        // After a failure or an abort, this kills pg_upgrade. Closing the executor then waits until
        // it has ended.
        beside.shutdownNow();
      }
    }
    new BundleTransfer(space).offer();
    starter.startAlone();
  }

  private static void await(Future<?> work) throws JobFailed, IOException {
    try {
      work.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw JobFailed.retry(ProblemCode.CANCELLED, "pg_upgrade was cancelled");
    } catch (ExecutionException wrapped) {
      if (wrapped.getCause() instanceof JobFailed failed) {
        throw failed;
      }
      if (wrapped.getCause() instanceof IOException failed) {
        throw failed;
      }
      throw new IllegalStateException(wrapped);
    }
  }

  private void beginDirectory(StagedUpgrade own) throws JobFailed, IOException {
    begun = Optional.empty();
    new NewDirectory(server, own).begin(space);
    begun = Optional.of(own.plan());
  }

  /**
   * Replays all received WAL and makes a restartpoint. Readers are disconnected only if they hold
   * up the replay.
   */
  private void flush(Starter starter) throws JobFailed, IOException {
    starter.startAlone();
    Replay replay = new Replay(server);
    if (!server.waits().until(() -> replay.left() == 0, STEP, REPLAY_PATIENCE)) {
      replay.finish();
    }
    // A standby that refused connections accepts them after the primary's shutdown checkpoint (A4).
    var _ = server.waits().until(() -> !server.isStarting(), STEP, REPLAY_PATIENCE);
    checkpoint();
  }

  private void checkpoint() throws JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      session.runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
    }
  }

  private void link(StagedUpgrade own, NodeId source) throws JobFailed, IOException {
    if (own.progress() == Progress.LINKED) {
      return;
    }
    if (!source.equals(server.settings().node())) {
      new BundleTransfer(space).fetch(source);
    }
    if (!begun.equals(Optional.of(own.plan()))) {
      beginDirectory(own);
    }
    begun = Optional.empty();
    new NewDirectory(server, own).complete(space);
    store(own.at(Progress.LINKED));
  }

  /**
   * Returns whether this node has a prepared or unfinished upgrade, which {@link #tidy} may have to
   * clean up.
   */
  public boolean isStaged() {
    return staged.isPresent();
  }

  /**
   * Deletes what an upgrade has left behind, once the ledger has ended it.
   *
   * @param serves whether this node's server is the primary or is streaming (D1)
   */
  public void tidy(DatabaseState committed, boolean serves) throws IOException {
    if (!lock.tryLock()) {
      return;
    }
    try {
      Optional<SystemId> inPlace = ControlFile.systemIdOf(server.files(), server.layout().data());
      if (staged.isEmpty()
          || inPlace.isEmpty()
          || committed.upgrade().filter(Upgrade::isRunning).isPresent()) {
        return;
      }
      UpgradePlan plan = staged.get().plan();
      boolean isAborted =
          committed
              .upgradeIn(Upgrade.Stage.ABORTED)
              .filter(one -> one.plan().equals(plan))
              .isPresent();
      if (inPlace.get().equals(plan.systemId())) {
        if (serves && inPlace.equals(committed.systemId())) {
          new UpgradeSwap(server).deleteOldDatabase(plan.from());
          forget();
        }
      } else if (isAborted) {
        new NewDirectory(server, staged.get()).delete();
        forget();
      }
    } finally {
      lock.unlock();
    }
  }

  private StagedUpgrade store(StagedUpgrade next) throws IOException {
    next.write(server.layout());
    staged = Optional.of(next);
    return next;
  }

  private void forget() throws IOException {
    new BundleTransfer(space).withdraw();
    space.delete();
    server.files().delete(new UpgradeSwap(server).undoNote());
    server.files().delete(StagedUpgrade.file(server.layout()));
    staged = Optional.empty();
    inventory = Optional.empty();
  }
}
