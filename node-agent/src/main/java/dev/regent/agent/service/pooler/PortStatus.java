package dev.regent.agent.service.pooler;

import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** What the controller of a port has last seen. Any thread may read it. */
final class PortStatus {
  private static final Duration STEP = Duration.ofMillis(20);

  private final PortController.Surroundings node;
  private volatile Optional<PoolerReport.Port> report = Optional.empty();
  private volatile PoolerVerdict verdict = PoolerVerdict.STARTING;
  private volatile boolean wantsIdle;
  private volatile boolean idle;

  PortStatus(PortController.Surroundings node) {
    this.node = node;
  }

  /** Returns the port's last state, or empty while its PgBouncer does not answer. */
  Optional<PoolerReport.Port> report() {
    return report;
  }

  PoolerVerdict verdict() {
    return verdict;
  }

  /** Asks the controller to hold new transactions, or to resume. */
  void wantIdle(boolean wanted) {
    idle = false;
    wantsIdle = wanted;
  }

  boolean wantsIdle() {
    return wantsIdle;
  }

  void setIdle(boolean hasNoTransaction) {
    idle = hasNoTransaction;
  }

  /**
   * Returns whether the port has been seen without an open transaction since the last call of
   * {@link #wantIdle}, or its PgBouncer does not answer.
   */
  boolean isIdle() {
    return idle || report.isEmpty();
  }

  /** Waits for the process to answer, and returns whether it does. */
  boolean awaitReport(Duration limit) {
    long start = System.nanoTime();
    while (report.isEmpty() && System.nanoTime() - start < limit.toNanos()) {
      LockSupport.parkNanos(STEP.toNanos());
    }
    return report.isPresent();
  }

  /**
   * Stores the port's state and its verdict, which says whether clients should use the port. The
   * node is notified at once in two cases:
   *
   * <ul>
   *   <li>The port has a new answer to the request to pause that precedes a planned stop of a
   *       server (see {@link DrainRequests}).
   *   <li>The verdict has changed, unless the port takes clients both before and after.
   * </ul>
   *
   * <p>Other changes go out with the next regular report.
   */
  void publish(Optional<PoolerReport.Port> nextReport, PoolerVerdict nextVerdict) {
    boolean hasAnswered = !answer(nextReport).equals(answer(report));
    boolean movesClients =
        nextVerdict != verdict && !(nextVerdict.takesClients() && verdict.takesClients());
    report = nextReport;
    verdict = nextVerdict;
    if (movesClients) {
      node.verdictChanged();
    }
    if (hasAnswered) {
      node.reportChanged();
    }
  }

  private static Optional<List<Object>> answer(Optional<PoolerReport.Port> port) {
    return port.flatMap(
        known -> known.answered().map(id -> List.of(id, known.blocker().isEmpty())));
  }
}
