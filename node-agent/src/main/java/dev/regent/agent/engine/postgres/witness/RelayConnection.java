package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.commits.WitnessLossCheck;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.agent.engine.witness.core.Stall;
import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.agent.engine.witness.store.Contents;
import dev.regent.agent.engine.witness.store.Frame;
import dev.regent.agent.engine.witness.store.Receipt;
import dev.regent.agent.engine.witness.store.StoreClient;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.wal.Lineage;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection from the {@link Relay} to the witness's WAL store. It finds the position at which
 * the store's WAL continues, and then sends WAL from there.
 */
final class RelayConnection {
  private static final Logger LOG = LoggerFactory.getLogger(RelayConnection.class);
  private static final long BATCH_BYTES = 4L << 20;

  /**
   * How long WAL is collected before it is sent while no commit waits for the witness, so that one
   * flush covers all commits of that period.
   */
  private static final Duration GATHERING = Duration.ofMillis(100);

  private static final long OVERTAKEN_BYTES = 64L << 20;
  private static final long LEAST_ROOM_BYTES = 1L << 20;
  private final ServerContext server;
  private final Relay relay;
  private final StoreClient store;
  private final HistoryFile history;
  private final Lineage lineage;
  private final long segmentBytes;
  private final Lsn oldestNeeded;
  private final Lsn caughtUpAt;
  private final RolePasswords passwords;
  private final ByteBuffer unsent = ByteBuffer.allocate(Frame.MOST_WAL_BYTES);
  private Optional<SqlSession> unused;
  private boolean hasFormerKey;

  private record Flush(long bytes, long startNanos) {}

  private record Progress(WalPosition flushed, boolean continues) {}

  private record Target(StoreId id, WalCipher cipher, Lsn start, WalPosition from) {
    StoreMark mark() {
      return new StoreMark(id, from);
    }
  }

  /** Takes a session of {@link Relay#session}, which also serves the first stream. */
  RelayConnection(ServerContext server, Relay relay, StoreClient store, SqlSession session)
      throws JobFailed, IOException {
    this.server = server;
    this.relay = relay;
    this.store = store;
    this.unused = Optional.of(session);
    this.passwords = server.settings().secrets();
    List<String> row =
        session.row(
            "SELECT pg_walfile_name(pg_current_wal_lsn()), pg_current_wal_flush_lsn(),"
                + " least(pg_current_wal_flush_lsn(), (SELECT restart_lsn FROM pg_replication_slots"
                + " WHERE slot_name = ANY (?) ORDER BY 1 LIMIT 1))",
            Sql.array(relay.order().keptFor().stream().map(PostgresSettings::slotOf).toList()));
    this.history = HistoryFile.read(server.layout(), WalFiles.timelineOf(row.get(0)));
    this.caughtUpAt = Lsn.parse(row.get(1));
    this.oldestNeeded = Lsn.parse(row.get(2));
    this.segmentBytes = FlushPosition.segmentBytes(session);
    this.lineage = history.lineage();
    if (!history.timeline().equals(relay.promotion().timeline())) {
      throw new IOException(
          "PostgreSQL is not on the ledger's timeline " + relay.promotion().timeline());
    }
  }

  /**
   * Streams WAL to the store. It returns only if the store should be replaced, and otherwise ends
   * with an exception.
   *
   * @param stall why the previous connection could not send the pending WAL although the store was
   *     reachable and had room, if that happened. It can lead to a new store.
   */
  void run(StoreKeys keys, Optional<Stall> stall) throws JobFailed, IOException {
    Target target = open(keys, stall);
    relay.opened(target.start(), target.from().lsn());
    Receipt receipt = await(beginFlush(0));
    if (receipt.roomBytes() < LEAST_ROOM_BYTES) {
      throw new IOException(
          "its store is full at %s; bring the standby back, free space on the witness, or raise"
                  .formatted(ByteFormat.of(receipt.bytes()))
              + " the limit with regent witness-wal enable --max-size");
    }
    try {
      send(target);
    } catch (JobFailed.Sql failed) {
      causeOf(failed).ifPresent(cause -> stalled(target, cause));
      throw failed;
    } catch (IOException failed) {
      stalled(target, Stall.Cause.NOT_STORED);
      throw failed;
    }
  }

  private void send(Target target) throws JobFailed, IOException {
    WalPosition next = target.from();
    while (!needsNewStore(next)) {
      if (mayRest(next)) {
        next = rest(target, next);
        continue;
      }
      Lineage.Stretch stretch = lineage.stretchFrom(next.lsn(), segmentBytes);
      try (SqlSession session = session()) {
        next = sendStretch(new WalStream(session, stretch), target, next);
      }
    }
  }

  /** A session streams only once. */
  private SqlSession session() throws JobFailed {
    Optional<SqlSession> ready = unused;
    unused = Optional.empty();
    return ready.isPresent() ? ready.get() : relay.session();
  }

  private boolean mayRest(WalPosition stored) {
    return segmentBytes <= RelayRest.BACKLOG_BYTES && relay.rest().isDueAt(stored.lsn());
  }

  /**
   * Moves the store past the WAL that the standbys have flushed, waits briefly, and returns the
   * store's end. A witness of release 0.5.0 does not move, and is soon given a new store.
   */
  private WalPosition rest(Target target, WalPosition from) throws IOException {
    Token token = relay.promotion().token();
    Lsn needed = segmentStart(relay.needed());
    WalPosition end = from;
    if (!from.lsn().isAtLeast(needed)) {
      var empty = new Extent(target.id(), token, needed, lineage.at(needed));
      store.begin(new Contents(empty, target.cipher().encrypt(history)));
      Contents moved =
          store.open(token).orElseThrow(() -> new IOException("it has lost its store"));
      end = lineage.at(moved.extent().end().lsn());
    }
    await(beginFlush(0));
    relay.meter().connected(server.waits().now());
    relay.confirmed(new StoreMark(target.id(), end), true);
    relay.rest().restAt(end.lsn());
    return end;
  }

  /**
   * Returns the cause if the error means that PostgreSQL has removed the WAL or cannot read it. A
   * new store that begins after that WAL gets around such an error. Other errors, such as a refused
   * login or a shutdown, return empty, because a new store would not help.
   */
  private static Optional<Stall.Cause> causeOf(JobFailed.Sql failed) {
    return switch (failed.state()) {
      // undefined_file
      case "58P01" -> Optional.of(Stall.Cause.WAL_REMOVED);
      // io_error, data_corrupted, insufficient_privilege
      case "58030", "XX001", "42501" -> Optional.of(Stall.Cause.WAL_UNREADABLE);
      default -> Optional.empty();
    };
  }

  private void stalled(Target target, Stall.Cause cause) {
    if (!target.from().lsn().isAtLeast(caughtUpAt)) {
      relay.stalled(new Stall(target.mark(), cause, now()));
    }
  }

  private Target open(StoreKeys keys, Optional<Stall> stall) throws IOException {
    Optional<Contents> found = store.open(relay.promotion().token());
    if (found.isPresent()) {
      new WitnessLossCheck(server, segmentBytes)
          .run(history.timeline(), found.get().extent().end());
    }
    Optional<Target> resumed = found.isPresent() ? resume(found.get(), keys) : Optional.empty();
    var starts = new Stall.Starts(segmentStart(oldestNeeded), segmentStart(caughtUpAt));
    if (resumed.isEmpty()) {
      // A new store begins at the standbys' oldest replication slot. A slot shows what its standby
      // has flushed, and keeps the WAL after that (N9).
      return begin(keys, starts.slot());
    }
    Optional<Lsn> start =
        stall
            .filter(one -> one.at().equals(resumed.get().mark()))
            .flatMap(one -> one.newStart(relay.order(), starts, now()));
    if (start.isEmpty()) {
      return resumed.get();
    }
    Lsn end = resumed.get().from().lsn();
    LOG.warn(
        "The witness's store cannot be continued at {}; a new one begins at {}", end, start.get());
    if (!end.isAtLeast(start.get())) {
      relay.warning().skippedTo(start.get());
    }
    return begin(keys, start.get());
  }

  private Optional<Target> resume(Contents found, StoreKeys keys) throws IOException {
    StoreId id = found.extent().id();
    Optional<WalPosition> from =
        StoreRules.resumeAt(found.extent(), relay.order(), lineage, segmentStart(relay.needed()))
            .filter(next -> !isOvertaken(next, oldestNeeded));
    Optional<WalCipher> cipher = from.isPresent() ? keys.find(found) : Optional.empty();
    hasFormerKey = keys.current(id).history(found).isEmpty();
    if (cipher.isEmpty() || needsNewKey()) {
      return Optional.empty();
    }
    store.begin(new Contents(found.extent(), cipher.get().encrypt(history)));
    return Optional.of(new Target(id, cipher.get(), found.extent().start(), from.orElseThrow()));
  }

  private Target begin(StoreKeys keys, Lsn start) throws IOException {
    StoreId id = new StoreId(new SecureRandom().nextLong());
    Target target = new Target(id, keys.current(id), start, lineage.at(start));
    hasFormerKey = false;
    store.begin(
        new Contents(
            new Extent(id, relay.promotion().token(), start, target.from()),
            target.cipher().encrypt(history)));
    return target;
  }

  /**
   * Returns whether the store should be replaced, because it needs a new key or has fallen far
   * behind the standbys. After a burst that was too fast for the relay, a new store skips the WAL
   * that the standbys already have.
   */
  private boolean needsNewStore(WalPosition flushed) {
    return needsNewKey() || isOvertaken(flushed, relay.needed());
  }

  private boolean isOvertaken(WalPosition flushed, Lsn needed) {
    return relay.order().counted().isEmpty()
        && segmentStart(needed).bytesSince(flushed.lsn()) > OVERTAKEN_BYTES;
  }

  /**
   * Returns whether the store's encryption key is outdated and may be replaced. A new key requires
   * a new, empty store, so a store on which acknowledged commits depend keeps its key.
   */
  private boolean needsNewKey() {
    return relay.order().counted().isEmpty()
        && (hasFormerKey || !passwords.equals(server.settings().secrets()));
  }

  private WalPosition sendStretch(WalStream stream, Target target, WalPosition from)
      throws JobFailed, IOException {
    Progress progress = new Progress(from, continuesAt(stream, from));
    if (progress.continues()) {
      confirm(stream, target, from);
    }
    while (progress.continues()) {
      progress = sendAndConfirm(stream, target, progress.flushed());
    }
    return progress.flushed();
  }

  private Progress sendAndConfirm(WalStream stream, Target target, WalPosition from)
      throws JobFailed, IOException {
    WalPosition sent = sendBatch(stream, target.cipher(), from);
    Flush flush = beginFlush(sent.lsn().bytesSince(from.lsn()));
    // With a backlog, the next batch is encrypted while the witness flushes this one.
    while (stream.isBehind() && continuesAt(stream, sent)) {
      WalPosition next = sendBatch(stream, target.cipher(), sent);
      await(flush);
      confirm(stream, target, sent);
      flush = beginFlush(next.lsn().bytesSince(sent.lsn()));
      sent = next;
    }
    // The preparations for the next batch are made while the witness flushes, so that they delay no
    // commit.
    boolean continues = continuesAt(stream, sent);
    target.cipher().prepareFor(sent);
    Receipt receipt = store.awaitFlush();
    long endNanos = System.nanoTime();
    if (continues) {
      confirm(stream, target, sent);
    }
    measure(flush, receipt, endNanos);
    return new Progress(sent, continues);
  }

  private boolean continuesAt(WalStream stream, WalPosition position) {
    return stream.continuesAt(position.lsn()) && !needsNewStore(position) && !mayRest(position);
  }

  private void confirm(WalStream stream, Target target, WalPosition flushed) throws JobFailed {
    stream.confirm(flushed.lsn());
    relay.confirmed(new StoreMark(target.id(), flushed), flushed.lsn().isAtLeast(caughtUpAt));
  }

  /** Joins the WAL sender's messages, because encrypting and storing a frame has a fixed cost. */
  private WalPosition sendBatch(WalStream stream, WalCipher cipher, WalPosition from)
      throws JobFailed, IOException {
    WalPosition sent = beginFrame(from.lsn());
    ByteBuffer wal = stream.next();
    if (relay.isUnneeded() && !stream.isBehind() && wal.hasRemaining()) {
      Waits.pause(GATHERING);
    }
    while (true) {
      int length = Math.min(wal.remaining(), unsent.remaining());
      unsent.put(wal.slice(wal.position(), length));
      wal.position(wal.position() + length);
      if (!unsent.hasRemaining()) {
        sent = sendFrame(cipher, sent);
      } else if (sent.lsn().bytesSince(from.lsn()) < BATCH_BYTES
          && (stream.isBehind() || stream.hasNext())) {
        wal = stream.next();
      } else {
        return unsent.position() == 0 ? sent : sendFrame(cipher, sent);
      }
    }
  }

  private WalPosition sendFrame(WalCipher cipher, WalPosition start) throws IOException {
    Frame frame = cipher.encrypt(start, unsent.flip());
    store.append(frame);
    return beginFrame(frame.end().lsn());
  }

  /** A frame belongs to one timeline, so it ends at the next fork. */
  private WalPosition beginFrame(Lsn start) {
    long room = lineage.forkAfter(start).map(fork -> fork.bytesSince(start)).orElse(Long.MAX_VALUE);
    unsent.clear().limit(Math.clamp(room, 0, unsent.capacity()));
    return lineage.at(start);
  }

  private Flush beginFlush(long bytes) throws IOException {
    Flush flush = new Flush(bytes, System.nanoTime());
    store.beginFlush(segmentStart(relay.needed()));
    return flush;
  }

  private Receipt await(Flush flush) throws IOException {
    Receipt receipt = store.awaitFlush();
    measure(flush, receipt, System.nanoTime());
    return receipt;
  }

  private void measure(Flush flush, Receipt receipt, long endNanos) {
    Duration took = Duration.ofNanos(endNanos - flush.startNanos());
    relay.meter().flushed(receipt, flush.bytes(), took);
  }

  private MonotonicTime now() {
    return new MonotonicTime(server.waits().now());
  }

  private Lsn segmentStart(Lsn lsn) {
    return lsn.roundDown(segmentBytes);
  }
}
