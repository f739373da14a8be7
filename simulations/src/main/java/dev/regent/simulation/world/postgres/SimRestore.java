package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import java.util.BitSet;
import java.util.Optional;

/**
 * Models the directories that a restore creates beside one data directory. They survive a loss of
 * power.
 */
public final class SimRestore {
  private final Postgres postgres;
  private Optional<Wal> copy = Optional.empty();
  private Optional<Revision> preparedFor = Optional.empty();
  private Optional<SimDirectory> ready = Optional.empty();
  private Optional<SimDirectory> before = Optional.empty();

  SimRestore(Postgres postgres) {
    this.postgres = postgres;
  }

  /**
   * Restores a copy of everything that precedes a row in the source's WAL, which stands in for the
   * archive. Returns the position at which the copy ends, or empty if the source lacks the row.
   */
  public Optional<WalPosition> restore(Postgres source, long row) {
    copy = source.directory().flatMap(directory -> directory.wal.before(row));
    return copy.map(Wal::flushedEnd);
  }

  /** Returns the rows of the copy. */
  public BitSet rows() {
    return copy.map(Wal::rows).orElseGet(BitSet::new);
  }

  /**
   * Ends the recovery of the restored copy on the given timeline. Returns false if there is no
   * copy.
   */
  public boolean prepare(Revision stage, TimelineId timeline) {
    if (before.isEmpty() && copy.isPresent() && postgres.directory().isPresent()) {
      Wal wal = copy.get().copy();
      wal.flush(wal.append(timeline, Wal.NO_ROW, 120));
      ready = Optional.of(new SimDirectory(postgres.directory().get().systemId, wal));
      preparedFor = Optional.of(stage);
    }
    return before.isPresent() || ready.isPresent();
  }

  /** Deletes the prepared copy and the replaced directory of an earlier restore. */
  public void tidy() {
    preparedFor = Optional.empty();
    ready = Optional.empty();
    before = Optional.empty();
  }

  void run(Job.RestoreStep job, JobRun run, EngineModel engine) {
    boolean isCurrent = preparedFor.filter(job.ordered()::isAbove).isPresent();
    switch (job.kind()) {
      case USE_RESTORE -> use(isCurrent, run, engine);
      case UNDO_RESTORE -> undo(isCurrent, run, engine);
      case ARCHIVE_LAST_WAL, RESTART, COPY, COPY_IN_PLACE, RELOAD -> stop(run, engine, run::done);
    }
  }

  /**
   * Stops the server, renames the old data directory aside, and renames the restored copy into its
   * place. The two renames are separate steps, so that a simulated crash can leave no data
   * directory at all.
   */
  private void use(boolean isCurrent, JobRun run, EngineModel engine) {
    if (!isCurrent || (ready.isEmpty() && before.isEmpty())) {
      run.fail(ProblemCode.RESTORE_FAILED, "the prepared copy is missing", false);
    } else if (before.isPresent()) {
      moveIn(run);
    } else {
      stop(
          run,
          engine,
          () -> {
            before = postgres.directory();
            postgres.put(Optional.empty());
            run.after(postgres.sim().delay(1, 30), () -> moveIn(run));
          });
    }
  }

  private void moveIn(JobRun run) {
    if (postgres.directory().isEmpty()) {
      postgres.put(ready);
      ready = Optional.empty();
    }
    run.done();
  }

  private void undo(boolean isCurrent, JobRun run, EngineModel engine) {
    if (isCurrent) {
      ready = Optional.empty();
    }
    if (!isCurrent || before.isEmpty()) {
      run.done();
      return;
    }
    engine.kill(
        run,
        () -> {
          postgres.put(before);
          before = Optional.empty();
          run.done();
        });
  }

  /**
   * Closes the server to clients and stops it. A primary finishes its last WAL segment before the
   * stop, and archives that segment afterward.
   */
  private void stop(JobRun run, EngineModel engine, Runnable then) {
    postgres.directory().ifPresent(directory -> directory.open = false);
    if (postgres.isPrimary()) {
      Runnable archive = () -> run.through(LongStep.ARCHIVING, postgres.strain().steps(), then);
      run.after(postgres.sim().delay(50, 1_500), () -> engine.kill(run, archive));
    } else {
      run.after(0, () -> engine.kill(run, then));
    }
  }
}
