package dev.regent.agent.postgres.slots;

import dev.regent.agent.postgres.archive.ArchivePosition;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.postgres.server.HeldSession;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Quote;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the users' replication slots follow the primary.
 *
 * <p>A standby has a copy of each physical slot, and the {@link LogicalAnchor} for logical ones; a
 * new primary makes what it lacks; a demoted one gives over what the new one never heard of, and
 * drops its own, which would hold back WAL for nobody. What could not follow is in {@code status}.
 *
 * <p>Works on a thread of its own, with its own sessions: neither looks nor jobs wait for it.
 */
public final class SlotFailover {
  private static final Logger LOG = LoggerFactory.getLogger(SlotFailover.class);

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration INTERVAL_WITH_LOGICAL = Duration.ofSeconds(2);

  /** A new primary has that long to make the slots of the old one. */
  private static final Duration GRACE = Duration.ofSeconds(60);

  private final ServerContext server;
  private final AnchorSchedule pace;
  private final SubscribersAhead ahead;
  private final IdleSlots idle;
  private final HeldSession toOwn;
  private final HeldSession toPrimary;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final TreeSet<String> lost = new TreeSet<>();

  /** What a new primary could not make, with the first reason. */
  private final TreeMap<String, String> missing = new TreeMap<>();

  private volatile boolean hasLogical;
  private Optional<Long> begun = Optional.empty();
  private boolean lastRecovery;

  /** Since when this node is a standby, if it was the primary before. */
  private Optional<Long> demoted = Optional.empty();

  private Optional<Long> standbySince = Optional.empty();
  private boolean wasPrimary;
  private long primarySince;

  SlotFailover(ServerContext server) {
    this.server = server;
    this.pace = new AnchorSchedule(server);
    this.ahead = new SubscribersAhead(server);
    this.idle = new IdleSlots(server.waits(), server.warnings());
    this.toOwn = new HeldSession(server.sessions());
    this.toPrimary = new HeldSession(server.sessions());
  }

  /** Called with each look. */
  void runIfDue(boolean inRecovery) {
    Duration interval = hasLogical ? INTERVAL_WITH_LOGICAL : INTERVAL;
    boolean due =
        begun.isEmpty()
            || inRecovery != lastRecovery
            || server.waits().passed(begun.get(), interval);
    if (due && busy.compareAndSet(false, true)) {
      begun = Optional.of(server.waits().now());
      lastRecovery = inRecovery;
      Thread.ofVirtual().name("slots").start(this::round);
    }
  }

  void close() {
    toOwn.close();
    toPrimary.close();
  }

  private void round() {
    try {
      SqlSession own = toOwn.to(server.sessions().own());
      hasLogical = LogicalAnchor.isPossible(own);
      if (own.isTrue("SELECT pg_is_in_recovery()")) {
        idle.update(IdleSlots.of(own, SlotNotes.read(server.layout()).slots()));
        asStandby(own);
      } else {
        idle.update(IdleSlots.of(own, List.of()));
        asPrimary(own);
      }
    } catch (JobFailed | IOException notNow) {
      LOG.info("cannot synchronize replication slots at the moment: {}", notNow.getMessage());
      close();
    } finally {
      busy.set(false);
    }
  }

  private void asPrimary(SqlSession own) throws JobFailed, IOException {
    if (!wasPrimary) {
      primarySince = server.waits().now();
    }
    wasPrimary = true;
    standbySince = Optional.empty();
    toPrimary.close();
    makeMissing(UserSlot.of(own));
    List<UserSlot> here = UserSlot.of(own);
    if (missing.isEmpty()) {
      new SlotNotes(SlotNotes.Seen.PRIMARY, here).write(server);
    }
    ahead.look(own, here);
    if (hasLogical) {
      // The old primary may still give over slots that need the anchor where it is.
      pace.asPrimary(own, here, server.waits().passed(primarySince, GRACE));
    }
  }

  private void makeMissing(List<UserSlot> here) throws IOException {
    SlotNotes notes = SlotNotes.read(server.layout());
    missing.keySet().removeIf(name -> UserSlot.isIn(here, name));
    if (notes.as() != SlotNotes.Seen.PRIMARY) {
      Peer self = new Peer(server.settings().node(), server.sessions().own());
      for (UserSlot slot : notes.slots()) {
        if (!UserSlot.isIn(here, slot.name())) {
          Optional<String> failed = give(self, slot, notes.as());
          failed.ifPresentOrElse(
              why -> missing.putIfAbsent(slot.name(), why), () -> missing.remove(slot.name()));
          if (failed.isEmpty()) {
            ahead.watch(slot);
          }
        }
      }
    }
    tell(WarningCode.SLOTS_MISSING, List.copyOf(missing.values()));
  }

  /** Makes a slot on a primary; returns why not. */
  private Optional<String> give(Peer primary, UserSlot slot, SlotNotes.Seen seen) {
    String database = slot.isLogical() ? slot.database() : "postgres";
    try (SqlSession there = server.sessions().in(primary.endpoint(), database)) {
      if (!slot.isLogical()) {
        there.run("SELECT pg_create_physical_replication_slot(?, true)", slot.name());
      } else if (seen == SlotNotes.Seen.UNREADY) {
        return Optional.of(slot.name() + " (made or needed before this node could take it over)");
      } else {
        LogicalAnchor.carry(there, primary.node(), slot);
      }
      LOG.info(
          "Created replication slot {} on {} at {}", slot.name(), primary.node(), slot.position());
      return Optional.empty();
    } catch (JobFailed failed) {
      return Optional.of(
          slot.name() + " (" + Quote.forMessage(String.valueOf(failed.getMessage())) + ")");
    }
  }

  private void asStandby(SqlSession own) throws JobFailed, IOException {
    if (standbySince.isEmpty()) {
      standbySince = Optional.of(server.waits().now());
      demoted = wasPrimary ? standbySince : Optional.empty();
      wasPrimary = false;
    }
    missing.clear();
    tell(WarningCode.SLOTS_MISSING, List.of());
    ahead.forget();
    Optional<Peer> primary = primary(server);
    if (primary.isEmpty()) {
      return;
    }
    follow(primary.get(), own, toPrimary.to(primary.get().endpoint()));
  }

  private void follow(Peer primary, SqlSession own, SqlSession there)
      throws JobFailed, IOException {
    if (there.isTrue("SELECT pg_is_in_recovery()")) {
      return;
    }
    if (!isFrom(server.config().dynamic().conninfo(), primary)) {
      advanceOwn(own, there);
    }
    new ArchivePosition(server).note(there);
    Lsn now = Lsn.parse(there.value("SELECT pg_current_wal_insert_lsn()"));
    List<UserSlot> here = UserSlot.of(own);
    handOver(primary, here, UserSlot.of(there));
    List<UserSlot> theirs = UserSlot.of(there);
    dropStale(own, here, theirs);
    followPhysical(own, theirs);
    boolean ready = hasLogical && pace.asStandby(own, there, theirs, now);
    new SlotNotes(ready ? SlotNotes.Seen.STANDBY : SlotNotes.Seen.UNREADY, theirs).write(server);
  }

  /** No walsender moves it while this standby streams from another one. */
  private void advanceOwn(SqlSession own, SqlSession there) throws JobFailed {
    String received = own.value("SELECT pg_last_wal_receive_lsn()");
    if (!received.isEmpty()) {
      Slots.advance(there, PostgresSettings.slotOf(server.settings().node()), Lsn.parse(received));
    }
  }

  /** Returns the primary of a standby, unless the standby follows nothing. */
  public static Optional<Peer> primary(ServerContext server) throws IOException {
    String conninfo = server.config().dynamic().conninfo();
    if (conninfo.isEmpty()) {
      return Optional.empty();
    }
    return server
        .peers()
        .primary()
        .or(() -> server.peers().now().stream().filter(one -> isFrom(conninfo, one)).findFirst());
  }

  private static boolean isFrom(String conninfo, Peer peer) {
    return conninfo.startsWith(Quote.hostAndPort(peer.endpoint()) + " ");
  }

  /** A slot that was made just before the role changed is known only here. */
  private void handOver(Peer primary, List<UserSlot> here, List<UserSlot> theirs) {
    if (demoted.isEmpty() || server.waits().passed(demoted.get(), GRACE)) {
      return;
    }
    for (UserSlot slot : here) {
      if (!UserSlot.isIn(theirs, slot.name())) {
        give(primary, slot, SlotNotes.Seen.STANDBY)
            .ifPresent(why ->
                LOG.info("Could not create a replication slot on {}: {}", primary.node(), why));
      }
    }
  }

  /** Only what the primary has, or had: a standby may have consumers of its own. */
  private void dropStale(SqlSession own, List<UserSlot> here, List<UserSlot> theirs)
      throws JobFailed, IOException {
    boolean late = standbySince.filter(at -> server.waits().passed(at, GRACE)).isPresent();
    List<UserSlot> known = SlotNotes.read(server.layout()).slots();
    for (UserSlot slot : here) {
      boolean isThere = UserSlot.isIn(theirs, slot.name());
      boolean gone = late && !isThere && UserSlot.isIn(known, slot.name());
      if (gone || (isThere && slot.isLogical())) {
        own.run(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                + " WHERE NOT active AND slot_name = ?",
            slot.name());
        LOG.info(
            "Dropped replication slot {} on this standby (present on the primary: {})",
            slot.name(),
            isThere);
      }
      if (gone && demoted.isPresent()) {
        lost.add(slot.name());
      }
    }
    lost.removeIf(name -> UserSlot.isIn(theirs, name));
    tell(WarningCode.SLOTS_DROPPED, List.copyOf(lost));
  }

  private static void followPhysical(SqlSession own, List<UserSlot> theirs) throws JobFailed {
    for (UserSlot slot : theirs) {
      if (!slot.isLogical()) {
        // A new slot keeps WAL from the last restartpoint on, which must not be too late.
        if (own.isTrue("SELECT redo_lsn <= ? FROM pg_control_checkpoint()", slot.position())) {
          Slots.dropIfHoldingVacuum(own, slot.name());
        }
        Slots.ensure(own, slot.name());
        own.run(
            "SELECT pg_replication_slot_advance(slot_name,"
                + " least(?::pg_lsn, pg_last_wal_replay_lsn())) FROM pg_replication_slots"
                + " WHERE slot_name = ? AND NOT active"
                + " AND restart_lsn < least(?::pg_lsn, pg_last_wal_replay_lsn())",
            slot.position(),
            slot.name(),
            slot.position());
      }
    }
  }

  private void tell(WarningCode code, List<String> names) {
    server
        .warnings()
        .set(
            code,
            names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    "replication slots did not follow to the new primary: "
                        + String.join(", ", names)
                        + "; their consumers have missed changes: recreate the slots there and copy"
                        + " the data again (see docs/operations/replication-slots.md)"));
  }
}
