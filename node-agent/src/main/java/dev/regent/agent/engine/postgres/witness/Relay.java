package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.NodeSenders;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.engine.witness.core.Stall;
import dev.regent.agent.engine.witness.core.StandbyWatch;
import dev.regent.agent.engine.witness.store.StoreClient;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the primary's WAL to the witness's WAL store, from one promotion until the node loses the
 * primary role. One thread streams, and reconnects after a failure. Another watches the standbys,
 * and ends a connection that makes no progress.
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
  private final RelayWarning warning;
  private final RelayRest rest;
  private final long startedAt;
  private final AtomicReference<Optional<StoreClient>> prepared;
  private volatile WitnessOrder order;
  private volatile StandbyWatch standbys;
  private volatile Optional<StoreMark> stored = Optional.empty();
  private volatile Optional<StoreClient> connection = Optional.empty();
  private volatile boolean waitsForReplay;
  private volatile Optional<Lsn> start = Optional.empty();
  private volatile boolean isClosed;
  private Optional<Stall> stall = Optional.empty();
  private long workedAt;

  private Relay(
      ServerContext server, WitnessLink link, WitnessOrder order, Optional<StoreClient> prepared) {
    this.prepared = new AtomicReference<>(prepared);
    this.server = server;
    this.link = link;
    this.order = order;
    this.warning = new RelayWarning(server.warnings(), order.plan().node());
    this.rest = new RelayRest(server.waits());
    this.startedAt = server.waits().now();
    this.workedAt = startedAt;
    this.standbys = StandbyWatch.since(new MonotonicTime(workedAt));
  }

  /** Starts the relay, which first uses the {@code prepared} connection if there is one. */
  static Relay start(
      ServerContext server, WitnessLink link, WitnessOrder order, Optional<StoreClient> prepared) {
    Relay relay = new Relay(server, link, order, prepared);
    relay.repeat("wal-relay", relay::stream);
    relay.repeat("wal-relay-watch", relay::watch);
    return relay;
  }

  /**
   * Adopts the coordinator's newer instructions about the witness, and returns true. Returns false
   * if they are for another promotion or another endpoint of the store, and so need a new relay.
   */
  boolean follow(WitnessOrder next) {
    boolean isSame = next.relay().equals(order.relay()) && next.endpoint().equals(order.endpoint());
    order = isSame ? next : order;
    reconsiderRest();
    return isSame;
  }

  RelayReport report() {
    return new RelayReport(stored, standbys.state(), meter.usage(), start, rest.position());
  }

  WitnessOrder order() {
    return order;
  }

  Promotion promotion() {
    return order.relay().orElseThrow();
  }

  /**
   * Returns whether no commit waits for the witness, because the synchronous standbys confirm all
   * of them.
   */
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

  RelayRest rest() {
    return rest;
  }

  private void reconsiderRest() {
    rest.update(isUnneeded() && stored.isPresent() && !isClosed, standbys);
  }

  RelayWarning warning() {
    return warning;
  }

  void opened(Lsn storeStart, Lsn storeEnd) {
    start = Optional.of(storeStart);
    meter.continuesAt(storeEnd);
  }

  void confirmed(StoreMark mark, boolean isCaughtUp) {
    long now = server.waits().now();
    if (meter.confirmed(mark.flushed().lsn(), now)) {
      workedAt = now;
      warning.failing(Optional.empty());
    }
    if (isCaughtUp) {
      boolean isNews = stored.isEmpty();
      stored = Optional.of(mark);
      if (isNews) {
        link.changed();
      }
    }
  }

  void stalled(Stall next) {
    stall = Optional.of(next);
  }

  private void repeat(String name, Supplier<Duration> attempt) {
    EssentialThreads.platform(
            name,
            () ->
                Periodic.repeat(
                    SLOW,
                    () -> {
                      if (isClosed) {
                        Thread.currentThread().interrupt();
                        return Duration.ZERO;
                      }
                      return attempt.get();
                    }))
        .start();
  }

  private Duration stream() {
    if (waitsForReplay) {
      warning.failing(
          Optional.of(
              "synchronous_commit is remote_apply for the server, a role or a database, "
                  + "and a witness replays nothing; use on instead"));
      return RETRY;
    }
    Optional<Stall> earlier = stall;
    stall = Optional.empty();
    try (StoreClient store = connect();
        SqlSession session = session()) {
      meter.connected(server.waits().now());
      connection = Optional.of(store);
      if (!isClosed) {
        new RelayConnection(server, this, store, session).run(link.keys(), earlier);
      }
      return Duration.ZERO;
    } catch (JobFailed | IOException failed) {
      if (stored.isPresent() && !isClosed) {
        LOG.info("The stream of WAL to the witness has ended: {}", SqlSession.briefly(failed));
      }
      stall = stall.map(next -> next.after(earlier));
      return retryAfter(failed);
    } finally {
      connection = Optional.empty();
      stored = Optional.empty();
      reconsiderRest();
      link.changed();
    }
  }

  SqlSession session() throws JobFailed {
    return link.session(order.plan().node());
  }

  private StoreClient connect() throws IOException {
    Optional<StoreClient> ready = prepared.getAndSet(Optional.empty());
    return ready.isPresent() ? ready.get() : link.connect(order);
  }

  private Duration retryAfter(Exception failed) {
    if (!server.waits().passed(workedAt, PATIENCE)) {
      return RETRY;
    }
    warning.failing(
        Optional.of(SqlSession.briefly(failed) + stall.map(this::nextRemedy).orElse("")));
    return server.waits().passed(workedAt, STUCK) ? PATIENCE : SLOW;
  }

  private String nextRemedy(Stall current) {
    if (!current.allowsNewStore(order)) {
      return "; Regent keeps reconnecting, because acknowledged commits depend on this store";
    }
    return current.cause() == Stall.Cause.WAL_REMOVED
        ? "; Regent begins a new store"
        : "; Regent begins a new store after %d s without progress"
            .formatted(Stall.PATIENCE.toSeconds());
  }

  private Duration watch() {
    // Commits may be waiting for the stream's start, with which a login would compete.
    if (stored.isEmpty() && !server.waits().passed(startedAt, RETRY)) {
      return StandbyWatch.INTERVAL;
    }
    try (SqlSession session = server.sessions().fresh()) {
      for (long step = 0; !isClosed; step++) {
        watch(session, step);
        Waits.pause(StandbyWatch.INTERVAL);
      }
    } catch (JobFailed failed) {
      // This is only a debug message, because the agent's own probes report a server that does not
      // answer.
      LOG.debug("The relay cannot read the standbys' positions: {}", failed.getMessage());
      rest.update(false, standbys);
    }
    return RETRY;
  }

  private void watch(SqlSession session, long step) throws JobFailed {
    boolean isWaiting =
        rest.isDue()
            || (!order.synchronous().isEmpty()
                && stored
                    .filter(mark -> !standbys.confirmed().isAtLeast(mark.flushed().lsn()))
                    .isPresent());
    if (isWaiting || step % SLOW.dividedBy(StandbyWatch.INTERVAL) == 0) {
      readPositions(session);
    }
    if (step % PATIENCE.dividedBy(StandbyWatch.INTERVAL) == 0) {
      waitsForReplay = session.isTrue(REMOTE_APPLY);
    }
    if (waitsForReplay || server.waits().passed(meter.activeAt(), STUCK)) {
      disconnect();
    }
    if (stored.isPresent() && meter.needsSamples() && !isWaiting && server.config().isOpen()) {
      // The status shows how long the witness takes to flush. An idle primary causes no flush that
      // could be measured, so a WAL record is written.
      session.run("SELECT pg_logical_emit_message(false, 'regent', '')");
    }
  }

  private void readPositions(SqlSession session) throws JobFailed {
    WitnessOrder current = order;
    List<List<String>> rows =
        session.preparedRows(
            Sql.of(
                "SELECT pg_current_wal_flush_lsn(), application_name, flush_lsn FROM (SELECT) one"
                    + " LEFT JOIN pg_stat_replication ON application_name = ANY (?) AND "
                    + "flush_lsn IS NOT NULL AND ?",
                Sql.array(current.keptFor()),
                NodeSenders.IS_NODE));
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
    rest.written(written, now);
    reconsiderRest();
    warning.standbysAt(standbys.needed());
    if (standbys.state() != before.state()) {
      link.changed();
    }
  }

  private void disconnect() {
    connection.ifPresent(WitnessLink::disconnect);
  }

  @Override
  public void close() {
    warning.close();
    isClosed = true;
    reconsiderRest();
    disconnect();
    prepared.getAndSet(Optional.empty()).ifPresent(WitnessLink::disconnect);
  }
}
