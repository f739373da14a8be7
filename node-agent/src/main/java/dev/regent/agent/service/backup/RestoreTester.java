package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.restore.RestoreTests;
import dev.regent.protocol.state.Backups;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One data node's part in restore tests, which restore a backup on a standby to prove that the
 * backups are usable. When a test is due, the primary asks the coordinator to order it. The standby
 * that the order names carries it out, on a thread of its own.
 *
 * <p>A change of the primary cancels a test without a result, and the test then starts again.
 */
final class RestoreTester {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreTester.class);
  private static final Duration ORDER_PAUSE = Duration.ofSeconds(10);

  private final ServerContext server;
  private volatile Optional<Thread> worker = Optional.empty();
  private volatile Optional<RestoreTests.Result> result = Optional.empty();
  private Optional<RestoreTestRun> running = Optional.empty();
  private Optional<RestoreTests.Order> abandoned = Optional.empty();
  private Optional<Long> orderedAt = Optional.empty();

  RestoreTester(ServerContext server) {
    this.server = server;
  }

  /**
   * Starts or cancels this node's test as the ledger requires. Returns the command to send to the
   * coordinator, if any: the primary's request for a test, or a standby's result.
   */
  Optional<Command> step(DatabaseState state, Optional<PgBackRest> tool, boolean isShortOfSpace) {
    NodeId self = server.settings().node();
    Backups backups = state.backups().orElseThrow();
    Optional<Promotion> primary =
        state.lastPromoted().filter(_ -> state.phase() instanceof Phase.Primary);
    boolean isPrimary = primary.filter(serving -> serving.node().equals(self)).isPresent();
    Optional<RestoreTests.Order> order =
        backups.tests().order().filter(one -> one.node().equals(self) && !isPrimary);
    if (isShortOfSpace && order.isPresent() && result.isEmpty()) {
      abandoned = order;
    }
    if (order.isPresent() && order.equals(abandoned)) {
      follow(Optional.empty());
      return Optional.of(
          new BackupCommand.RecordRestoreTest(
              new RestoreTests.Result(
                  order.get(),
                  Instant.now().truncatedTo(ChronoUnit.SECONDS),
                  Duration.ZERO,
                  Optional.empty(),
                  "the test was abandoned, because this node is short of disk space")));
    }
    follow(order.flatMap(one -> primary.map(it -> new RestoreTestRun(server, one, it, tool))));
    return isPrimary ? nextOrder(backups) : result.map(BackupCommand.RecordRestoreTest::new);
  }

  /**
   * Cancels a test that is no longer wanted, and starts the wanted test once the previous one has
   * ended. The first call also deletes a restored data directory that an earlier daemon has left.
   */
  private void follow(Optional<RestoreTestRun> wanted) {
    if (worker.isPresent() && wanted.equals(running)) {
      return;
    }
    if (worker.filter(Thread::isAlive).isPresent()) {
      running.ifPresent(_ -> cancel());
      running = Optional.empty();
      return;
    }
    running = wanted;
    result = Optional.empty();
    worker =
        Optional.of(Thread.ofPlatform().daemon().name("restore-test").start(() -> work(wanted)));
  }

  private void work(Optional<RestoreTestRun> test) {
    discard();
    if (test.isPresent()) {
      RestoreTests.Result ended = test.get().run();
      boolean wasCancelled = Thread.interrupted();
      discard();
      if (!wasCancelled) {
        LOG.info("The restore test {}: {}", ended.passed() ? "passed" : "failed", ended.detail());
        result = Optional.of(ended);
      }
    }
  }

  private void discard() {
    try {
      RestoredCopy.discard(server, RestoreTestRun.COPY);
    } catch (JobFailed | IOException failed) {
      LOG.warn("The copy of a restore test was not deleted: {}", Failure.describe(failed));
    }
  }

  /**
   * Returns the command that orders a test, if one is due. It is also sent while a test is already
   * ordered, so that the coordinator can choose another standby if the first is lost.
   */
  private Optional<Command> nextOrder(Backups backups) {
    boolean isWanted =
        backups.tests().order().isPresent()
            || backups.summary().filter(it -> backups.tests().isDue(it, Instant.now())).isPresent();
    if (!isWanted || orderedAt.filter(at -> !server.waits().passed(at, ORDER_PAUSE)).isPresent()) {
      return Optional.empty();
    }
    orderedAt = Optional.of(server.waits().now());
    return Optional.of(new BackupCommand.StartRestoreTest("the schedule"));
  }

  /** Ends a running test without waiting for it. */
  void cancel() {
    worker.ifPresent(Thread::interrupt);
  }
}
