package dev.regent.agent.service.restore;

import dev.regent.agent.engine.postgres.archive.ArchiveFlush;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.restore.RestoreSwap;
import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.ServiceContext;
import dev.regent.agent.service.Tasks;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.TablespaceMap;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.text.DurationFormat;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work of each committed stage of a restore on this node, and reports the result to the
 * leader. The backup is restored into a separate directory with a server of its own, the {@link
 * RestoredCopy}. This service decides nothing, and never touches the live data directory. A new
 * stage interrupts the work of the previous one, and a new daemon starts the current stage again.
 */
public final class RestoreService implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreService.class);
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final Duration ARCHIVE_LIMIT = Duration.ofSeconds(30);

  private final ServerContext live;
  private final ServiceContext context;
  private final Supplier<Optional<PgBackRest>> tool;
  private final RestoreSwap swap;

  /** One thread for all stages, because the copy's server ends with the thread that started it. */
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("restore").factory());

  private Future<?> work = CompletableFuture.completedFuture(true);
  private Optional<Restore> current = Optional.empty();
  private boolean hasBegun;
  private boolean hasGivenUp;

  /** Only the worker thread uses this field. */
  private Optional<RestoredCopy> copy = Optional.empty();

  public RestoreService(
      ServiceContext context, ServerContext live, Supplier<Optional<PgBackRest>> tool) {
    this.live = live;
    this.context = context;
    this.tool = tool;
    this.swap = new RestoreSwap(live);
  }

  @Override
  public void start(Tasks tasks) {
    tasks.every(
        "restore-watch",
        INTERVAL,
        () -> {
          context.voter().await(state -> state.restores().isPresent());
          context.committed().ifPresent(this::follow);
        });
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }

  private void follow(DatabaseState state) {
    Optional<Restore> own = state.restore().filter(one -> one.node().equals(self()));
    if (state.restores().isPresent() && (!hasBegun || !own.equals(current))) {
      hasBegun = true;
      hasGivenUp = false;
      current = own;
      work.cancel(true);
      work = worker.submit(() -> run(own, state));
    }
    if (!hasGivenUp && live.needsRoom().get() && own.filter(this::mayBeGivenUp).isPresent()) {
      hasGivenUp = true;
      work.cancel(true);
      work = worker.submit(() -> giveUp(own));
    }
  }

  /**
   * Returns whether the restored copy may be deleted to free space. It may not once the operator
   * has accepted it, because it is about to become the database.
   */
  private boolean mayBeGivenUp(Restore restore) {
    return switch (restore.stage()) {
      case Restore.Restoring _, Restore.Ready _, Restore.Failed _ -> true;
      case Restore.Accepted _, Restore.Switching _, Restore.Abandoned _ -> false;
    };
  }

  /**
   * Deletes the restored copy and fails the restore (F9). The copy can be restored again, and must
   * not fill the disk so far that the live server stops writes.
   */
  private void giveUp(Optional<Restore> restore) {
    String why = "the copy was given up, because %s is short of disk space".formatted(self());
    try {
      discard();
      fail(restore, why + "; free some space, or use --node");
    } catch (JobFailed | IOException | RuntimeException failed) {
      fail(restore, why + ", but it could not be deleted: " + Failure.describe(failed));
    }
  }

  private void run(Optional<Restore> restore, DatabaseState state) {
    try {
      if (restore.isPresent()) {
        work(restore.get(), state);
      } else {
        swap.tidy();
        discard();
      }
    } catch (JobFailed failed) {
      fail(restore, String.valueOf(failed.getMessage()));
    } catch (IOException failed) {
      fail(restore, Failure.describe(failed));
    } catch (RuntimeException unforeseen) {
      LOG.error("The restore failed with an internal error", unforeseen);
      fail(restore, "an internal error occurred; see the daemon's log on " + self());
    }
  }

  private void work(Restore restore, DatabaseState state) throws JobFailed, IOException {
    switch (restore.stage()) {
      case Restore.Restoring _ -> {
        swap.tidy();
        // Check the repository first. If it is unusable, the primary would try in vain to archive
        // into it, which would delay the error.
        copy().requireRepository();
        requireArchived(restore, state.lastPromoted().orElseThrow());
        report(restore, open(restore));
      }
      case Restore.Ready ready -> keepOpen(restore, ready);
      case Restore.Accepted accepted -> {
        swap.prepare(copyFor(restore), restore, accepted);
        report(restore, new RestoreProgress.Prepared(Instant.now()));
      }
      case Restore.Switching _, Restore.Abandoned _ -> {}
      case Restore.Failed _ -> {
        swap.tidy();
        // Stop the copy, and keep its files if they can be reused for another target, so that a
        // mistyped target does not waste hours of restoring.
        if (copy.isEmpty() || !copy.get().stop()) {
          discard();
        }
      }
    }
  }

  /**
   * Fails a restore to the end of the archive if the primary cannot archive its latest WAL. Other
   * targets need no such check, because recovery fails if the archive ends before them.
   */
  private void requireArchived(Restore restore, Promotion primary) throws JobFailed {
    if (isBehindAfterFlush(primary.node())
        && restore.target() instanceof RestoreTarget.End
        && restore.timeline().equals(primary.timeline())) {
      throw JobFailed.stop(
          ProblemCode.RESTORE_FAILED,
          ("the archive lacks the latest transactions, because %s did not archive them within %s;"
                  + " fix the archiving and try again, or name an earlier time")
              .formatted(primary.node(), DurationFormat.of(ARCHIVE_LIMIT)));
    }
  }

  /**
   * Asks the primary to archive its current WAL, and returns whether that timed out. The result is
   * false if the primary cannot be asked.
   */
  private boolean isBehindAfterFlush(NodeId primary) {
    Endpoint endpoint =
        live.peers().now().stream()
            .filter(peer -> peer.node().equals(primary))
            .map(PostgresSettings.Peer::endpoint)
            .findFirst()
            .orElseGet(live.sessions()::own);
    try (SqlSession session = live.sessions().on(endpoint)) {
      if (!ArchiveFlush.run(session, live.waits(), ARCHIVE_LIMIT)) {
        LOG.warn(
            "{} did not archive its current WAL within {}",
            primary,
            DurationFormat.of(ARCHIVE_LIMIT));
        return true;
      }
    } catch (JobFailed | IOException failed) {
      LOG.warn("{} did not archive its current WAL: {}", primary, failed.getMessage());
    }
    return false;
  }

  private RestoreProgress.Paused open(Restore restore) throws JobFailed, IOException {
    RestoredCopy opened = copyFor(restore);
    RestorePoint point = opened.restore(restore.target(), Optional.of(restore.timeline()));
    opened.admitClients();
    int port = opened.server().settings().endpoint().port();
    return new RestoreProgress.Paused(point, port, opened.highestArchivedTimeline());
  }

  /**
   * Keeps the copy's server running. It is started again whenever it has stopped, as it does when
   * the daemon restarts.
   */
  private void keepOpen(Restore restore, Restore.Ready ready) throws JobFailed, IOException {
    while (true) {
      if (!copy().isRunning()) {
        RestoreProgress.Paused now = open(restore);
        if (now.port() != ready.port()
            || !now.point().position().equals(ready.point().position())) {
          report(restore, now);
        }
      }
      copy().followAccessRules();
      Waits.pause(INTERVAL);
    }
  }

  private RestoredCopy copyFor(Restore restore) throws JobFailed, IOException {
    copy().mapTablespaces(restore.tablespaces().orElse(TablespaceMap.NONE));
    return copy();
  }

  private RestoredCopy copy() throws JobFailed, IOException {
    if (copy.isEmpty()) {
      // A daemon that has just started needs a moment to configure the repository.
      if (!live.waits().until(() -> tool.get().isPresent(), INTERVAL, ARCHIVE_LIMIT)) {
        throw JobFailed.stop(
            ProblemCode.RESTORE_FAILED, self() + " has no access to the repository yet");
      }
      copy = Optional.of(RestoredCopy.forOperator(live, tool.get().orElseThrow()));
    }
    return copy.get();
  }

  private void discard() throws JobFailed, IOException {
    copy = Optional.empty();
    swap.discardCopy();
  }

  private void fail(Optional<Restore> restore, String why) {
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    LOG.warn("The work on a restored copy failed: {}", why);
    restore
        .filter(one -> !(one.stage() instanceof Restore.Failed))
        .ifPresent(one -> report(one, new RestoreProgress.Failed(MessageText.forReaders(why))));
  }

  /** Repeats a report until it is committed, or until another stage interrupts this one. */
  private void report(Restore restore, RestoreProgress progress) {
    Command command = new Command.RecordRestore(restore.since(), progress, self().name());
    try {
      while (!isCommitted(command)) {
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException nextStage) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isCommitted(Command command) throws InterruptedException {
    try {
      return context.send(command, ANSWER_LIMIT).get() instanceof CommandResult.Accepted;
    } catch (ExecutionException unanswered) {
      return false;
    }
  }

  private NodeId self() {
    return live.settings().node();
  }
}
