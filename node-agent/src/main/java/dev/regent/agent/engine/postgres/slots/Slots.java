package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains one physical replication slot per peer on every data node.
 *
 * <p>A standby periodically advances its slots to its own replay position, so that they retain WAL
 * for a failover, but not forever. On a primary, the WAL senders advance them. A slot that has lost
 * its WAL is recreated, and its peer may then have to be reinitialized. A standby's slots also keep
 * the WAL that the primary has not archived ({@link ArchiveHold}).
 */
public final class Slots {
  private static final Logger LOG = LoggerFactory.getLogger(Slots.class);

  /**
   * An SQL expression for the column {@code wal_status}. It gives an empty text on PostgreSQL 12,
   * which lacks that column.
   */
  static final String WAL_STATUS = "coalesce(to_json(pg_replication_slots) ->> 'wal_status', '')";

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final ServerContext server;
  private final SlotFailover following;
  private final ArchiveHold hold;
  private Optional<Lsn> unarchived = Optional.empty();
  private Optional<Long> maintainedAt = Optional.empty();

  public Slots(ServerContext server) {
    this.server = server;
    this.following = new SlotFailover(server);
    this.hold = new ArchiveHold(server);
  }

  public void maintainSometimes(SqlSession session, boolean inRecovery) {
    following.runIfDue(inRecovery);
    if (maintainedAt.isPresent() && !server.waits().passed(maintainedAt.get(), INTERVAL)) {
      return;
    }
    maintainedAt = Optional.of(server.waits().now());
    server
        .checks()
        .run("the WAL that the archive needs", () -> unarchived = hold.limit(session, inRecovery));
    for (Peer peer : server.peers().now()) {
      String slot = PostgresSettings.slotOf(peer.node());
      server
          .checks()
          .run("the replication slot " + slot, () -> maintain(session, slot, inRecovery));
    }
    if (server.peers().areCertain()) {
      dropFormer(session);
    }
  }

  private void maintain(SqlSession session, String slot, boolean inRecovery) throws JobFailed {
    if (inRecovery) {
      dropIfHoldingVacuum(session, slot);
    }
    ensure(session, slot);
    if (inRecovery) {
      advance(session, slot);
    }
  }

  /**
   * Drops the slots of nodes that have left the cluster, which would otherwise fill the disk (M9).
   */
  private void dropFormer(SqlSession session) {
    String own = LogicalAnchor.of(server.settings().node());
    List<String> wanted =
        Stream.concat(
                Stream.of(own),
                server.peers().now().stream()
                    .map(Peer::node)
                    .flatMap(
                        node -> Stream.of(PostgresSettings.slotOf(node), LogicalAnchor.of(node))))
            .toList();
    try {
      for (List<String> dropped :
          session.rows(
              "SELECT slot_name, pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                  + " WHERE NOT active AND slot_name ~ ? AND slot_name <> ALL (?)",
              UserSlot.OURS,
              Sql.array(wanted))) {
        LOG.info(
            "Dropped replication slot {}, because its node has left the cluster",
            dropped.getFirst());
      }
    } catch (JobFailed notNow) {
      LOG.info("Could not drop the replication slots of removed nodes: {}", notNow.getMessage());
    }
  }

  public void close() {
    following.close();
  }

  public static void ensure(SqlSession session, String slot) throws JobFailed {
    List<List<String>> found =
        session.rows(
            "SELECT " + WAL_STATUS + " FROM pg_replication_slots WHERE slot_name = ?", slot);
    if (!found.isEmpty() && found.getFirst().getFirst().equals("lost")) {
      session.run("SELECT pg_drop_replication_slot(?)", slot);
      found = List.of();
    }
    if (found.isEmpty()) {
      session.run("SELECT pg_create_physical_replication_slot(?, true)", slot);
    }
  }

  /**
   * On a standby, drops an inactive physical slot that still has the {@code xmin} of its last
   * consumer, so that it can be created again without one. Advancing a slot does not clear its
   * {@code xmin}, and {@code hot_standby_feedback} would pass it on to the primary for ever.
   */
  static void dropIfHoldingVacuum(SqlSession standby, String slot) throws JobFailed {
    standby.run(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND slot_type = 'physical' AND NOT active"
            + " AND coalesce(xmin, catalog_xmin) IS NOT NULL AND pg_is_in_recovery()",
        slot);
  }

  /**
   * Advances an inactive slot on the primary, for a standby that has received all WAL before {@code
   * reached} from another server.
   */
  static void advance(SqlSession primary, String slot, Lsn reached) throws JobFailed {
    primary.run(
        "SELECT pg_replication_slot_advance(slot_name, least(?, pg_current_wal_flush_lsn()))"
            + " FROM pg_replication_slots WHERE slot_name = ? AND NOT active"
            + " AND restart_lsn < least(?, pg_current_wal_flush_lsn())",
        reached,
        slot,
        reached);
  }

  private void advance(SqlSession session, String slot) throws JobFailed {
    Sql replayed = Sql.of("pg_last_wal_replay_lsn()");
    Sql target = unarchived.map(limit -> Sql.of("least(?, ?)", replayed, limit)).orElse(replayed);
    session.run(
        "SELECT pg_replication_slot_advance(slot_name, ?) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND NOT active AND restart_lsn < ?",
        target,
        slot,
        target);
  }
}
