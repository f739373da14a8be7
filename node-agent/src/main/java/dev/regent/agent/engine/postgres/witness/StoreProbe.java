package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.witness.store.StoreClient;
import dev.regent.agent.linux.process.Failure;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks that a standby can reach the witness's WAL store, so that a firewall is noticed before a
 * failover.
 */
final class StoreProbe implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final int STEPS_WHILE_REACHABLE = 20;
  private final Warnings warnings;
  private final WitnessLink link;
  private final WitnessOrder order;
  private volatile boolean isClosed;
  private int failures;

  // The first probe is delayed by one INTERVAL, so that it does not run in the middle of the role
  // change that made this node a standby.
  private int stepsLeft = 1;

  private StoreProbe(Warnings warnings, WitnessLink link, WitnessOrder order) {
    this.warnings = warnings;
    this.link = link;
    this.order = order;
  }

  static StoreProbe start(Warnings warnings, WitnessLink link, WitnessOrder order) {
    StoreProbe probe = new StoreProbe(warnings, link, order);
    Periodic.start("wal-store-probe", INTERVAL, probe::step);
    return probe;
  }

  Endpoint endpoint() {
    return order.endpoint();
  }

  private void step() {
    if (isClosed) {
      Thread.currentThread().interrupt();
    } else if (--stepsLeft < 0) {
      try (StoreClient store = link.connect(order)) {
        store.ping();
        failures = 0;
        stepsLeft = STEPS_WHILE_REACHABLE;
        warn(Optional.empty());
      } catch (IOException failed) {
        if (++failures > 1) {
          warn(
              Optional.of(
                  "this node could not fetch WAL from the witness %s: %s"
                      .formatted(order.plan().node(), Failure.describe(failed))));
        }
      }
    }
  }

  private synchronized void warn(Optional<String> problem) {
    if (!isClosed) {
      warnings.set(WarningCode.WITNESS_WAL, problem);
    }
  }

  @Override
  public synchronized void close() {
    warn(Optional.empty());
    isClosed = true;
  }
}
