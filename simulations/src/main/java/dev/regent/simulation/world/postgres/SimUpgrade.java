package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.upgrade.Upgrade;
import java.util.List;
import java.util.Optional;

/**
 * Models the directories that an upgrade creates beside one data directory. They survive a loss of
 * power.
 *
 * <p>An upgrade in place may proceed only if every standby has all WAL of the stopped primary (U2).
 * In a real upgrade, each node verifies this once more by comparing its last checkpoint with that
 * of the source, the primary at the start of the upgrade. The model leaves that check out, so that
 * an upgrade that proceeds too early shows up as lost rows.
 */
public final class SimUpgrade {
  private final Postgres postgres;
  private Optional<Catalogs> catalogs = Optional.empty();
  private Optional<SimDirectory> ready = Optional.empty();
  private Optional<SimDirectory> replaced = Optional.empty();
  private Optional<Upgrade> handover = Optional.empty();
  private List<NodeId> copies = List.of();
  private Revision exchangedFor = Revision.NONE;
  private int switches;
  private boolean isBetweenRenames;

  /**
   * The result of {@code pg_upgrade}: a new system identifier, and the end of the old WAL, after
   * which the new WAL begins.
   */
  private record Catalogs(SystemId systemId, Lsn end) {}

  SimUpgrade(Postgres postgres) {
    this.postgres = postgres;
  }

  void run(Job.UpgradeStep job, JobRun run, EngineModel engine) {
    switch (job.kind()) {
      case INVENTORY -> {
        handover = Optional.of(job.upgrade());
        run.after(postgres.sim().delay(10, 200), run::done);
      }
      case CONVERT -> convert(job.upgrade(), run, engine);
      case FLUSH -> engine.startAlone(run, run::done);
      case LINK -> run.after(postgres.sim().delay(100, 1_000), () -> link(job.upgrade(), run));
      case SWITCH -> engine.kill(run, () -> exchange(job.upgrade(), run));
    }
  }

  /**
   * Sets the nodes that have a copy, the second server of an online upgrade, while this node is the
   * upgrade's source.
   */
  public void copiesAreOn(List<NodeId> nodes) {
    copies = nodes;
  }

  /**
   * Models the end of replication before an online upgrade switches versions: gives all rows of
   * this stopped primary to the copy on every data node (U8). Returns false and changes nothing if
   * one of those nodes cannot be reached.
   */
  boolean drain(Lsn end) {
    List<Postgres> others =
        copies.stream()
            .filter(node -> !node.equals(postgres.node()))
            .flatMap(node -> postgres.reachable(node).stream())
            .map(SimPostmaster::home)
            .toList();
    if (handover.isEmpty() || others.size() + 1 != copies.size()) {
      return false;
    }
    Wal wal = postgres.directory().orElseThrow().wal;
    SystemId next = handover.get().inactiveSystemId();
    ready = Optional.of(new SimDirectory(next, wal.upgraded(end)));
    others.forEach(
        one -> one.upgrade().ready = Optional.of(new SimDirectory(next, wal.upgraded(end))));
    return true;
  }

  private void convert(Upgrade upgrade, JobRun run, EngineModel engine) {
    Optional<Lsn> end = postgres.directory().flatMap(directory -> directory.shutDownAt);
    if (end.isEmpty()) {
      run.fail(ProblemCode.UPGRADE_FAILED, "the server was started again", false);
      return;
    }
    run.after(
        postgres.sim().delay(500, 4_000),
        () -> {
          catalogs = Optional.of(new Catalogs(upgrade.plan().systemId(), end.get()));
          engine.startAlone(run, run::done);
        });
  }

  private void link(Upgrade upgrade, JobRun run) {
    Optional<Catalogs> fetched =
        (upgrade.source().equals(postgres.node())
                ? catalogs
                : postgres
                    .reachable(upgrade.source())
                    .flatMap(source -> source.home().upgrade().catalogs))
            .filter(one -> one.systemId().equals(upgrade.plan().systemId()));
    ready =
        fetched.flatMap(one ->
            postgres
                .directory()
                .map(own -> new SimDirectory(one.systemId(), own.wal.upgraded(one.end()))));
    if (ready.isPresent()) {
      run.done();
    } else {
      run.fail(ProblemCode.UPGRADE_FAILED, "the new catalogs cannot be fetched", false);
    }
  }

  /**
   * Returns the directory that is about to become the data directory, while a switch of versions
   * has moved the old one aside and not yet moved this one in. Returns empty at any other time.
   */
  Optional<SimDirectory> incoming() {
    return ready.filter(_ -> isBetweenRenames);
  }

  /**
   * Renames the current data directory aside, and renames that of the version that is to serve into
   * its place. The two renames are separate steps, so that a simulated crash can leave no data
   * directory at all.
   */
  private void exchange(Upgrade upgrade, JobRun run) {
    // An in-place upgrade has one switch, but Upgrade.switches() returns 0 once it is aborted.
    // Moving the old directory back must count as later than that switch, so it gets the number 2.
    int number = upgrade.switches() == 0 ? 2 : upgrade.switches();
    if (upgrade.id().equals(exchangedFor) && number < switches) {
      run.fail(ProblemCode.UPGRADE_FAILED, "the instruction is older than the last switch", true);
      return;
    }
    exchangedFor = upgrade.id();
    switches = number;
    if (ready.filter(one -> one.systemId.equals(upgrade.activeSystemId())).isEmpty()) {
      ready = replaced.filter(one -> one.systemId.equals(upgrade.activeSystemId()));
      replaced = Optional.empty();
    }
    if (postgres.directory().filter(own -> upgrade.hasReplaced(own.systemId)).isPresent()) {
      replaced = postgres.directory();
      postgres.put(Optional.empty());
      isBetweenRenames = true;
    }
    run.after(
        postgres.sim().delay(1, 30),
        () -> {
          Optional<SimDirectory> next =
              ready.filter(one -> one.systemId.equals(upgrade.activeSystemId()));
          if (postgres.directory().isEmpty() && next.isPresent()) {
            postgres.put(next);
            ready = Optional.empty();
          }
          isBetweenRenames = false;
          run.done();
        });
  }
}
