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
 * failover. It also has a connection and the key ready, because commits wait for them when this
 * node is promoted.
 */
final class StoreProbe implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final Warnings warnings;
  private final WitnessLink link;
  private final WitnessOrder order;
  private volatile boolean isClosed;
  private int failures;

  // The first probe is delayed by one INTERVAL, so that it does not run in the middle of the role
  // change that made this node a standby.
  private boolean isFirst = true;
  private Optional<StoreClient> idle = Optional.empty();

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
    } else if (isFirst) {
      isFirst = false;
    } else {
      check();
    }
  }

  private void check() {
    Optional<StoreClient> store = takeConnection();
    try {
      store = Optional.of(store.isPresent() ? store.get() : link.connect(order));
      store.get().ping();
      keep(store.get());
      failures = 0;
      warn(Optional.empty());
      link.keys().prepare();
    } catch (IOException failed) {
      store.ifPresent(WitnessLink::disconnect);
      if (++failures > 1) {
        warn(
            Optional.of(
                "this node could not fetch WAL from the witness %s: %s"
                    .formatted(order.plan().node(), Failure.describe(failed))));
      }
    }
  }

  /** Hands over the connection that answered the last probe, unless a probe is using it. */
  synchronized Optional<StoreClient> takeConnection() {
    Optional<StoreClient> taken = idle;
    idle = Optional.empty();
    return taken;
  }

  private synchronized void keep(StoreClient store) {
    if (isClosed) {
      WitnessLink.disconnect(store);
    } else {
      idle = Optional.of(store);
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
    takeConnection().ifPresent(WitnessLink::disconnect);
  }
}
