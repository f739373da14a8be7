package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when and how far the {@link LogicalAnchor}s advance. An anchor that is behind is safe,
 * but retains WAL. Advancing is costly, because each advance decodes the WAL again from the start
 * of the oldest open transaction. After a routine advance on this node, the next one therefore
 * waits twenty times as long as that advance took.
 */
final class AnchorSchedule {
  private static final int SHARE = 20;
  private static final Duration MIRROR_LAG = Duration.ofSeconds(30);
  private static final long STEP_BYTES = 256L << 20;
  private static final Duration STEPS_LIMIT = Duration.ofSeconds(5);

  /**
   * Each call of {@link #asPrimary} or {@link #asStandby} computes a target, and the anchor
   * advances only to the lowest target of this many recent calls. The reason is that a failover
   * recreates the users' slots at the positions that the new primary last recorded in its {@link
   * SlotNotes}. Those positions may be a few seconds old, and the other nodes' anchors must not be
   * past them.
   */
  private static final int ROUNDS_BEHIND = 3;

  private final List<Lsn> targets = new ArrayList<>(Collections.nCopies(ROUNDS_BEHIND, Lsn.ZERO));
  private final ServerContext server;
  private final NodeId self;
  private final AnchorRepair repair;
  private Optional<Long> advancedAt = Optional.empty();
  private Duration rest = Duration.ZERO;

  /**
   * The primary's WAL position at the previous call of {@link #asPrimary} or {@link #asStandby}.
   * Slots created since then begin after it.
   */
  private Lsn before = Lsn.ZERO;

  private Optional<Long> markedAt = Optional.empty();
  private Lsn marked = Lsn.ZERO;

  AnchorSchedule(ServerContext server, AnchorRepair repair) {
    this.server = server;
    this.repair = repair;
    this.self = server.settings().node();
  }

  void asPrimary(SqlSession own, List<UserSlot> slots) throws JobFailed {
    Lsn now = Lsn.parse(own.value("SELECT pg_current_wal_insert_lsn()"));
    LogicalAnchor.dropStranded(own);
    LogicalAnchor.ensureBehindAll(own, self);
    for (Peer peer : server.peers().now()) {
      LogicalAnchor.ensure(own, peer.node());
    }
    advance(own, target(before, slots));
    before = now;
  }

  /**
   * Advances this standby's anchor and, some time later, the anchor that the primary keeps for this
   * standby.
   */
  void asStandby(SqlSession own, SqlSession primary, SlotNotes notes, Lsn now) throws JobFailed {
    List<UserSlot> slots = notes.slots();
    LogicalAnchor.dropUseless(own, self);
    LogicalAnchor.dropStranded(own);
    Optional<Lsn> position = LogicalAnchor.position(own, self);
    if (position.isEmpty()) {
      repair.step(own, primary, notes);
    } else {
      repair.end();
      stayWithinLimit(own);
    }
    advance(own, target(before, slots));
    before = now;
    if (markedAt.isEmpty() || server.waits().passed(markedAt.get(), MIRROR_LAG)) {
      advanceInSteps(primary, target(marked, slots));
      markedAt = Optional.of(server.waits().now());
      marked = target(position.orElse(now), slots);
    }
  }

  /**
   * Advances the anchor so that it retains at most seven eighths of the WAL that a slot may retain.
   * This is done only before PostgreSQL 16, where replacing an invalidated anchor takes a restart.
   *
   * <p>The advance may take the anchor past a user's slot that is about to be invalidated, and a
   * failover would then lose that one slot. Without the advance, the anchor would be invalidated
   * together with that slot, and a failover would lose all the other logical slots too.
   */
  private void stayWithinLimit(SqlSession standby) throws JobFailed {
    if (AnchorRepair.needsNoRestart(server)) {
      return;
    }
    for (List<String> row :
        standby.rows(
            "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()),"
                + " greatest(kept, pg_size_bytes(current_setting('wal_keep_size', true)))"
                + " FROM pg_size_bytes(current_setting('max_slot_wal_keep_size', true)) kept"
                + " WHERE kept >= 0")) {
      long oldest = Lsn.parse(row.get(0)).value() - Long.parseLong(row.get(1)) / 8 * 7;
      if (oldest > 0) {
        advanceInSteps(standby, new Lsn(oldest));
      }
    }
  }

  /**
   * Advances this node's anchor in limited steps, because an advance that times out makes no
   * progress at all.
   */
  private void advanceInSteps(SqlSession session, Lsn to) throws JobFailed {
    long start = server.waits().now();
    Lsn at = LogicalAnchor.position(session, self).orElse(to);
    while (!at.isAtLeast(to) && !server.waits().passed(start, STEPS_LIMIT)) {
      at = to.bytesSince(at) > STEP_BYTES ? new Lsn(at.value() + STEP_BYTES) : to;
      LogicalAnchor.advance(session, self, at);
    }
  }

  /**
   * Returns how far an anchor may advance: not past any logical slot's position, and not past
   * {@code before}.
   *
   * @param before a position that the primary had reached before {@code slots} was read. A slot
   *     that is too new to be in that list begins after it.
   */
  static Lsn target(Lsn before, List<UserSlot> slots) {
    Lsn least = before;
    for (UserSlot slot : slots) {
      if (slot.isLogical() && least.isAtLeast(slot.position())) {
        least = slot.position();
      }
    }
    return least;
  }

  private void advance(SqlSession session, Lsn to) throws JobFailed {
    targets.removeFirst();
    targets.add(to);
    if (advancedAt.isPresent() && !server.waits().passed(advancedAt.get(), rest)) {
      return;
    }
    long start = server.waits().now();
    advanceInSteps(session, Collections.min(targets));
    advancedAt = Optional.of(server.waits().now());
    rest = Duration.ofNanos((advancedAt.get() - start) * SHARE);
  }
}
