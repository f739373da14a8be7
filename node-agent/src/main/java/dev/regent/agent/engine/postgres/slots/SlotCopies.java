package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recreates users' slots on a primary.
 *
 * <p>A logical slot begins as a copy of a {@link LogicalAnchor}, and is then advanced to its
 * consumer's position, so that little is delivered twice. A long advance continues in the
 * background, and does not delay the clients. The slot already exists by then, and a consumer that
 * connects gets the error that the slot is active.
 */
final class SlotCopies {
  /** The SQLSTATE of an attempt to create a slot that exists. */
  static final String EXISTS = "42710";

  static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  private static final Logger LOG = LoggerFactory.getLogger(SlotCopies.class);

  /** The SQLSTATEs of lost connections, timeouts, a full server and slots that are in use. */
  private static final String TRANSIENT = "08...|57...|53300|55P03|55006|" + EXISTS;

  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration ADVANCE_WAIT = Duration.ofMillis(50);
  private static final Duration STEP = Duration.ofMillis(1);
  private static final int AT_ONCE = 4;

  private final ServerContext server;
  private final Endpoint primary;
  private final SqlSession walSender;
  private final Queue<Thread> advances = new ConcurrentLinkedQueue<>();
  private final long start;

  /** Takes a session on the primary that accepts replication commands. */
  SlotCopies(ServerContext server, Endpoint primary, SqlSession walSender) {
    this.server = server;
    this.primary = primary;
    this.walSender = walSender;
    this.start = server.waits().now();
  }

  /**
   * Recreates the slots, and returns the names of those that could not be recreated, each with the
   * reason.
   */
  Map<String, String> create(List<UserSlot> slots) throws JobFailed, IOException {
    Map<String, String> failures = new TreeMap<>();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
      Map<String, Future<Optional<String>>> results = new TreeMap<>();
      slots.forEach(slot -> results.put(slot.name(), threads.submit(() -> withRetries(slot))));
      for (var result : results.entrySet()) {
        await(result.getValue()).ifPresent(why -> failures.put(result.getKey(), why));
      }
    }
    var _ =
        server
            .waits()
            .until(() -> advances.stream().noneMatch(Thread::isAlive), STEP, ADVANCE_WAIT);
    return failures;
  }

  private static Optional<String> await(Future<Optional<String>> result) throws JobFailed {
    try {
      return result.get();
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw JobFailed.retry(ProblemCode.CANCELLED, "the job was cancelled");
    } catch (ExecutionException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  private Optional<String> withRetries(UserSlot slot) throws JobFailed {
    while (true) {
      try {
        if (slot.isLogical()) {
          createLogical(slot);
        } else {
          createPhysical(slot);
        }
        LOG.info(
            "Recreated replication slot {} on {} at {}", slot.name(), primary, slot.position());
        return Optional.empty();
      } catch (JobFailed failed) {
        boolean mayPass = failed instanceof JobFailed.Sql sql && sql.state().matches(TRANSIENT);
        if (!mayPass || server.waits().passed(start, LIMIT)) {
          return Optional.of(SlotWarnings.reason(failed));
        }
      }
      Waits.pause(RETRY_PAUSE);
    }
  }

  private synchronized void createPhysical(UserSlot slot) throws JobFailed {
    Slots.ensure(walSender, slot.name());
  }

  private void createLogical(UserSlot slot) throws JobFailed {
    SqlSession session = server.sessions().in(primary, slot.database());
    try {
      if (!isUsable(session, slot)) {
        copyAnchor(session, slot);
      }
      if (slot.failover()) {
        setFailover(slot);
      }
    } catch (JobFailed failed) {
      session.close();
      throw failed;
    }
    advances.add(Thread.ofVirtual().name("slot-advance").start(() -> advance(session, slot)));
  }

  /**
   * Returns whether the server has the slot with all changes that its consumer needs. A slot that
   * is ahead of the consumer's position counts only if PostgreSQL synchronized it. Otherwise a
   * client has recreated it, and it lacks changes.
   */
  static boolean isUsable(SqlSession session, UserSlot slot) throws JobFailed {
    return session.isTrue(
        "SELECT count(*) > 0 FROM pg_replication_slots WHERE slot_name = ? AND NOT temporary"
            + " AND plugin = ? AND database = ? AND (confirmed_flush_lsn <= ?"
            + " OR to_json(pg_replication_slots) ->> 'synced' = 'true') AND "
            + Slots.WAL_STATUS
            + " <> 'lost'",
        slot.name(),
        slot.plugin(),
        slot.database(),
        slot.position());
  }

  private static void copyAnchor(SqlSession session, UserSlot slot) throws JobFailed {
    String anchor =
        LogicalAnchor.covering(session, slot.position())
            .orElseThrow(() ->
                JobFailed.stop(
                    ProblemCode.NO_ANCHOR,
                    "the new primary cannot decode the changes from %s on"
                        .formatted(slot.position())));
    session.runWithin(
        LIMIT,
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?;"
            + " SELECT pg_copy_logical_replication_slot(?, ?, false, ?)",
        slot.name(),
        anchor,
        slot.name(),
        slot.plugin());
  }

  /**
   * Sets the slot's {@code failover} option with a replication command. A copied slot never has
   * this option, and no SQL function sets it.
   */
  private synchronized void setFailover(UserSlot slot) throws JobFailed {
    walSender.runWithin(LIMIT, "ALTER_REPLICATION_SLOT ? (FAILOVER)", Sql.identifier(slot.name()));
  }

  private static void advance(SqlSession session, UserSlot slot) {
    try (session) {
      session.runWithin(
          LogicalAnchor.ADVANCE_LIMIT,
          "SELECT pg_replication_slot_advance(slot_name, ?) FROM pg_replication_slots"
              + " WHERE slot_name = ? AND confirmed_flush_lsn < ?",
          slot.position(),
          slot.name(),
          slot.position());
    } catch (JobFailed failed) {
      LOG.warn(
          "Could not advance replication slot {}, so its consumer may receive changes twice: {}",
          slot.name(),
          failed.getMessage());
    }
  }
}
