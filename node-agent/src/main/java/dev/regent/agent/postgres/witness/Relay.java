package dev.regent.agent.postgres.witness;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.job.Waits;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.NodeSenders;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Sql;
import dev.regent.agent.witness.core.StandbyWatch;
import dev.regent.agent.witness.store.StoreClient;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the WAL of one promotion to the witness. One thread streams, and reconnects after a
 * failure. Another watches the standbys, and ends a connection that has become stuck.
 */
final class Relay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final Duration RETRY = Duration.ofMillis(250);
  private static final Duration SLOW = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(3);
  private static final Duration STUCK = Duration.ofSeconds(15);
  private static final String REMOTE_APPLY =
      "SELECT 'remote_apply' = lower((SELECT setting FROM pg_file_settings"
          + " WHERE lower(name) = 'synchronous_commit' ORDER BY seqno DESC LIMIT 1))"
          + " OR EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS line"
          + " WHERE lower(line) = 'synchronous_commit=remote_apply')";

  private final ServerContext server;
  private final WitnessLink link;
  private final RelayMeter meter = new RelayMeter();
  private volatile WitnessOrder order;
  private volatile StandbyWatch standbys;
  private volatile Optional<StoreMark> stored = Optional.empty();
  private volatile Optional<StoreClient> connection = Optional.empty();
  private volatile Optional<Boolean> waitsForReplay = Optional.empty();
  private volatile boolean isClosed;
  private long workedAt;

  private Relay(ServerContext server, WitnessLink link, WitnessOrder order) {
    this.server = server;
    this.link = link;
    this.order = order;
    this.workedAt = server.waits().now();
    this.standbys = StandbyWatch.since(new MonotonicTime(workedAt));
  }

  static Relay start(ServerContext server, WitnessLink link, WitnessOrder order) {
    Relay relay = new Relay(server, link, order);
    relay.repeat("wal-relay", relay::stream);
    relay.repeat("wal-relay-watch", relay::watch);
    return relay;
  }

  /** Takes a newer order, unless it needs another relay. */
  boolean follow(WitnessOrder next) {
    boolean isSame = next.relay().equals(order.relay()) && next.endpoint().equals(order.endpoint());
    order = isSame ? next : order;
    return isSame;
  }

  RelayReport report() {
    return new RelayReport(stored, standbys.state(), meter.usage());
  }

  WitnessOrder order() {
    return order;
  }

  Promotion promotion() {
    return order.relay().orElseThrow();
  }

  /** Returns whether the standbys confirm all commits. */
  boolean isUnneeded() {
    return order.counted().isEmpty()
        && !order.synchronous().isEmpty()
        && standbys.state() != RelayReport.Standbys.SILENT;
  }

  Lsn needed() {
    return standbys.needed();
  }

  RelayMeter meter() {
    return meter;
  }

  void stored(StoreMark mark) {
    boolean isNews = stored.isEmpty();
    stored = Optional.of(mark);
    workedAt = server.waits().now();
    if (isNews) {
      warn(Optional.empty());
      link.changed();
    }
  }

  /** Until the primary admits clients, the relay stays out of its way, unless R6 waits for it. */
  private void repeat(String name, Supplier<Duration> attempt) {
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(() ->
            Periodic.repeat(
                SLOW,
                () -> {
                  if (isClosed) {
                    Thread.currentThread().interrupt();
                    return Duration.ZERO;
                  }
                  return order.counted().isPresent() || server.config().isOpen()
                      ? attempt.get()
                      : RETRY;
                }));
  }

  private Duration stream() {
    if (waitsForReplay.orElse(true)) {
      warn(
          waitsForReplay.map(_ ->
              "synchronous_commit is remote_apply for the server, a role or a database, "
                  + "and a witness replays nothing; use on instead"));
      return RETRY;
    }
    try (StoreClient store = link.connect(order)) {
      meter.connected(server.waits().now());
      connection = Optional.of(store);
      if (!isClosed) {
        new RelayConnection(server, this, store).run(link.keys());
      }
      return Duration.ZERO;
    } catch (JobFailed | IOException failed) {
      if (stored.isPresent() && !isClosed) {
        LOG.info("The stream of WAL to the witness has ended: {}", SqlSession.briefly(failed));
      }
      if (!server.waits().passed(workedAt, PATIENCE)) {
        return RETRY;
      }
      warn(Optional.of(SqlSession.briefly(failed)));
      return server.waits().passed(workedAt, STUCK) ? PATIENCE : SLOW;
    } finally {
      connection = Optional.empty();
      stored = Optional.empty();
      link.changed();
    }
  }

  private Duration watch() {
    try (SqlSession session = server.sessions().fresh()) {
      for (long step = 0; !isClosed; step++) {
        watch(session, step);
        Waits.pause(StandbyWatch.INTERVAL);
      }
    } catch (JobFailed failed) {
      // The agent's own probes report a server that does not answer.
      LOG.debug("The relay cannot read the standbys' positions: {}", failed.getMessage());
    }
    return RETRY;
  }

  private void watch(SqlSession session, long step) throws JobFailed {
    boolean isWaiting =
        !order.synchronous().isEmpty()
            && stored
                .filter(mark -> !standbys.confirmed().isAtLeast(mark.flushed().lsn()))
                .isPresent();
    if (isWaiting || step % SLOW.dividedBy(StandbyWatch.INTERVAL) == 0) {
      readPositions(session);
    }
    if (step % PATIENCE.dividedBy(StandbyWatch.INTERVAL) == 0) {
      waitsForReplay = Optional.of(session.isTrue(REMOTE_APPLY));
    }
    if (waitsForReplay.orElse(false) || server.waits().passed(meter.activeAt(), STUCK)) {
      disconnect();
    }
    if (stored.isPresent() && meter.needsSamples() && !isWaiting && server.config().isOpen()) {
      // An idle primary would give the meter nothing to measure.
      session.run("SELECT pg_logical_emit_message(false, 'regent', '')");
    }
  }

  private void readPositions(SqlSession session) throws JobFailed {
    WitnessOrder current = order;
    List<List<String>> rows =
        session.rows(
            "SELECT pg_current_wal_flush_lsn(), application_name, flush_lsn FROM (SELECT) one"
                + " LEFT JOIN pg_stat_replication ON application_name = ANY (?) AND "
                + "flush_lsn IS NOT NULL AND ?",
            Sql.array(current.keptFor()),
            NodeSenders.IS_NODE);
    Map<NodeId, Lsn> flushed =
        rows.stream()
            .filter(row -> !row.get(1).isEmpty())
            .collect(
                Collectors.toMap(
                    row -> new NodeId(row.get(1)), row -> Lsn.parse(row.get(2)), Lsn::max));
    Lsn written = Lsn.parse(rows.getFirst().getFirst());
    MonotonicTime now = new MonotonicTime(server.waits().now());
    StandbyWatch before = standbys;
    standbys = before.seen(current, written, flushed, now);
    meter.written(written, now);
    if (standbys.state() != before.state()) {
      link.changed();
    }
  }

  private synchronized void warn(Optional<String> problem) {
    if (!isClosed) {
      server
          .warnings()
          .set(
              WarningCode.WITNESS_WAL,
              problem.map(why ->
                  "the witness %s is not receiving WAL: %s".formatted(order.plan().node(), why)));
    }
  }

  private void disconnect() {
    connection.ifPresent(store -> {
      try {
        store.close();
      } catch (IOException failed) {
        LOG.warn("Could not close the connection to the witness: {}", failed.getMessage());
      }
    });
  }

  @Override
  public synchronized void close() {
    warn(Optional.empty());
    isClosed = true;
    disconnect();
  }
}
