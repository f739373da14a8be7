package dev.regent.agent.postgres.slots;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when and how far the {@link LogicalAnchor}s advance. An anchor that is behind is safe,
 * but retains WAL. Each advance decodes again from the start of the oldest transaction, so advances
 * are spaced to use at most a twentieth of a CPU.
 */
final class AnchorSchedule {
  private static final int SHARE = 20;
  private static final Duration MIRROR_LAG = Duration.ofSeconds(30);

  /**
   * An anchor stays behind for this many rounds. A failover sets slots back to the positions in the
   * new primary's notes, and the other nodes must still be able to serve those.
   */
  private static final int ROUNDS_BEHIND = 3;

  private final List<Lsn> targets = new ArrayList<>(Collections.nCopies(ROUNDS_BEHIND, Lsn.ZERO));
  private final ServerContext server;
  private final NodeId self;
  private Optional<Long> advancedAt = Optional.empty();
  private Duration rest = Duration.ZERO;

  /** The primary's position a round ago: slots made since then begin after it. */
  private Lsn before = Lsn.ZERO;

  private Optional<Long> markedAt = Optional.empty();
  private Lsn marked = Lsn.ZERO;

  AnchorSchedule(ServerContext server) {
    this.server = server;
    this.self = server.settings().node();
  }

  void asPrimary(SqlSession own, List<UserSlot> slots) throws JobFailed {
    Lsn now = Lsn.parse(own.value("SELECT pg_current_wal_insert_lsn()"));
    LogicalAnchor.ensureBehindAll(own, self);
    for (Peer peer : server.peers().now()) {
      LogicalAnchor.ensure(own, peer.node());
    }
    advance(own, target(before, slots));
    before = now;
  }

  /** Advances this standby's anchor and, some time later, its counterpart on the primary. */
  void asStandby(SqlSession own, SqlSession primary, List<UserSlot> slots, Lsn now)
      throws JobFailed {
    LogicalAnchor.dropUseless(own, self);
    Optional<Lsn> position = LogicalAnchor.position(own, self);
    boolean needed = slots.stream().anyMatch(UserSlot::isLogical);
    server
        .warnings()
        .set(
            WarningCode.NO_LOGICAL_ANCHOR,
            Optional.of(
                    "logical replication slots of the primary cannot follow to this node: its"
                        + " slot "
                        + LogicalAnchor.of(self)
                        + " is missing or has lost its WAL. Stop PostgreSQL here with pg_ctl, and"
                        + " Regent starts it again, with that slot")
                .filter(text -> needed && position.isEmpty()));
    advance(own, target(before, slots));
    before = now;
    if (markedAt.isEmpty() || server.waits().passed(markedAt.get(), MIRROR_LAG)) {
      LogicalAnchor.advance(primary, self, target(marked, slots));
      markedAt = Optional.of(server.waits().now());
      marked = target(position.orElse(now), slots);
    }
  }

  /** Not past what a consumer still needs, nor where a slot may begin that is not known yet. */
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
    LogicalAnchor.advance(session, self, Collections.min(targets));
    advancedAt = Optional.of(server.waits().now());
    rest = Duration.ofNanos((advancedAt.get() - start) * SHARE);
  }
}
