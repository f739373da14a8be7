package dev.regent.agent.tool.drill;

import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Measures a switchover, a killed postmaster and a lost node, and then moves the primary back to
 * where it was. Each fault begins only when the cluster is redundant.
 *
 * @param self the data node on this machine, which is made the primary before a fault is injected
 *     into it
 */
public record Drill(NodeId self, Cluster cluster, DrillClient client, LocalFaults faults) {
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final Duration STEP = Duration.ofMillis(200);

  /** What the drill needs from the cluster's API. */
  public interface Cluster {
    /** Returns the primary, if the cluster is redundant. */
    Optional<NodeId> redundantPrimary();

    /**
     * Begins a wait, and returns a predicate that takes the time waited and says whether to give
     * up. The limit starts again whenever the status shows that a long operation on a node, such as
     * a recovery or a base backup, is making progress.
     */
    Predicate<Duration> giveUpAfter(Duration limit);

    /** Returns when the switchover has ended. Without a target, Regent chooses one. */
    void switchOver(Optional<NodeId> target) throws DrillFailed;
  }

  /**
   * What the client saw of one fault.
   *
   * @param outage the longest time between two commits
   * @param errors failed statements and failed attempts to connect
   */
  public record Result(String fault, Duration outage, int errors, int lostRows, NodeId primary) {}

  private interface Injection {
    void run() throws DrillFailed;
  }

  /** Runs the drill, and reports each result as soon as it is known. */
  public void run(Consumer<Result> report) throws DrillFailed {
    NodeId original = awaitRedundancy();
    Optional<NodeId> target = Optional.of(self).filter(node -> !node.equals(original));
    report.accept(measure("switchover", () -> cluster.switchOver(target)));
    makePrimary(self);
    report.accept(measure("postmaster-killed", faults::killPostmaster));
    makePrimary(self);
    report.accept(measure("node-lost", faults::loseDaemonAndGuard));
    makePrimary(original);
  }

  private Result measure(String fault, Injection injection) throws DrillFailed {
    CommitLog log = client.log();
    log.reset();
    try {
      injection.run();
      awaitWrites("the client could not write again after the fault " + fault);
    } finally {
      faults.restartFrozenDaemon();
    }
    NodeId primary = awaitRedundancy();
    return new Result(fault, log.outage(), log.errors(), client.countLostRows(), primary);
  }

  private void makePrimary(NodeId node) throws DrillFailed {
    if (!awaitRedundancy().equals(node)) {
      client.log().reset();
      cluster.switchOver(Optional.of(node));
      awaitWrites("the client could not write on " + node);
      awaitRedundancy();
    }
  }

  private NodeId awaitRedundancy() throws DrillFailed {
    return await("the cluster did not become redundant", cluster::redundantPrimary);
  }

  private void awaitWrites(String failure) throws DrillFailed {
    await(failure, () -> Optional.of(client.log()).filter(CommitLog::hasRecovered));
  }

  private <T> T await(String failure, Supplier<Optional<T>> attempt) throws DrillFailed {
    long start = System.nanoTime();
    Predicate<Duration> isOver = cluster.giveUpAfter(LIMIT);
    while (!isOver.test(Duration.ofNanos(System.nanoTime() - start))) {
      Optional<T> result = attempt.get();
      if (result.isPresent()) {
        return result.get();
      }
      LockSupport.parkNanos(STEP.toNanos());
    }
    throw new DrillFailed(
        "%s within %d minutes; see regent explain".formatted(failure, LIMIT.toMinutes()));
  }
}
