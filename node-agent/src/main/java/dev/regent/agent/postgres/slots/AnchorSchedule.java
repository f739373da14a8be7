package dev.regent.agent.postgres.slots;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How far the {@link LogicalAnchor}s go, and when. Behind is always safe, and costs WAL; each
 * advance decodes again from where the oldest transaction began, so it takes its turn seldom enough
 * to cost a twentieth of a core at most.
 */
final class AnchorSchedule {
  private static final int SHARE = 20;
  private static final Duration MIRROR_LAG = Duration.ofSeconds(30);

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

  void asPrimary(SqlSession own, List<UserSlot> slots, boolean mayAdvance) throws JobFailed {
    Lsn now = Lsn.parse(own.value("SELECT pg_current_wal_insert_lsn()"));
    LogicalAnchor.ensure(own, self);
    for (Peer peer : server.peers().now()) {
      LogicalAnchor.ensure(own, peer.node());
    }
    if (mayAdvance) {
      advance(own, target(before, slots));
    }
    before = now;
  }

  /** Returns whether a promotion could make the primary's logical slots here. */
  boolean asStandby(SqlSession own, SqlSession primary, List<UserSlot> slots, Lsn now)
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
    if (position.isEmpty()) {
      return false;
    }
    advance(own, target(before, slots));
    before = now;
    if (markedAt.isEmpty() || server.waits().passed(markedAt.get(), MIRROR_LAG)) {
      LogicalAnchor.advance(primary, self, marked);
      markedAt = Optional.of(server.waits().now());
      marked = position.get();
    }
    return isKept(own, primary);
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
    if (advancedAt.isPresent() && !server.waits().passed(advancedAt.get(), rest)) {
      return;
    }
    long start = server.waits().now();
    LogicalAnchor.advance(session, self, to);
    advancedAt = Optional.of(server.waits().now());
    rest = Duration.ofNanos((advancedAt.get() - start) * SHARE);
  }

  /** The primary removes no catalog row that decoding from the anchor on needs. */
  private static boolean isKept(SqlSession own, SqlSession primary) throws JobFailed {
    final String oldest =
        "SELECT catalog_xmin FROM pg_replication_slots WHERE slot_type = 'logical'"
            + " AND catalog_xmin IS NOT NULL AND "
            + Slots.WAL_STATUS
            + " <> 'lost'"
            + " ORDER BY age(catalog_xmin) DESC LIMIT 1";
    List<List<String>> there = primary.rows(oldest);
    List<List<String>> here = own.rows(oldest);
    return !there.isEmpty()
        && !here.isEmpty()
        // Transaction numbers go round: 32 bits, compared by their difference.
        && (int) (number(here) - number(there)) >= 0;
  }

  private static long number(List<List<String>> xid) {
    return Long.parseLong(xid.getFirst().getFirst());
  }
}
