package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node's anchor: the logical slot that Regent keeps for that node, and from which a new primary
 * recreates the users' logical slots.
 *
 * <p>A server in recovery cannot create a logical slot before PostgreSQL 16, but it keeps one that
 * is in its directory when it starts, and can advance it. An anchor is not advanced past a user's
 * slot, unless that slot is about to be invalidated (see {@link AnchorSchedule}). A copy of the
 * anchor therefore misses no changes, for any database and plugin. The primary has an anchor for
 * each data node, which keeps the catalog rows that decoding on that node would need.
 */
public record LogicalAnchor(ServerContext server) {
  static final Duration ADVANCE_LIMIT = Duration.ofSeconds(10);

  private static final String PREFIX = "regentlogical_";
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(3);
  private static final String ALIVE = " AND " + Slots.WAL_STATUS + " <> 'lost'";

  /** A condition that selects the valid logical slots that are not ahead of any user's slot. */
  private static final Sql BEHIND_ALL =
      Sql.of(
          "NOT temporary AND confirmed_flush_lsn IS NOT NULL"
              + ALIVE
              + " AND confirmed_flush_lsn <= ALL (SELECT confirmed_flush_lsn FROM"
              + " pg_replication_slots WHERE ? AND confirmed_flush_lsn IS NOT NULL"
              + ALIVE
              + ")",
          UserSlot.OF_USERS);

  static String of(NodeId node) {
    return PREFIX + node.slotPart();
  }

  Path directory() {
    return server.layout().data().resolve("pg_replslot").resolve(of(server.settings().node()));
  }

  /** Returns whether the server's {@code wal_level} allows logical decoding. */
  static boolean isPossible(SqlSession session) throws JobFailed {
    return session.value("SELECT current_setting('wal_level')").equals("logical");
  }

  /** Returns the position of a node's anchor, if it exists and has not lost its WAL. */
  static Optional<Lsn> position(SqlSession session, NodeId node) throws JobFailed {
    return session
        .rows(
            "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?"
                + " AND confirmed_flush_lsn IS NOT NULL"
                + ALIVE,
            of(node))
        .stream()
        .map(row -> Lsn.parse(row.getFirst()))
        .findFirst();
  }

  /** Returns the name of the most advanced anchor that can deliver all changes after a position. */
  static Optional<String> covering(SqlSession session, Lsn position) throws JobFailed {
    return session
        .rows(
            "SELECT slot_name FROM pg_replication_slots WHERE starts_with(slot_name, ?)"
                + " AND confirmed_flush_lsn <= ?"
                + ALIVE
                + " ORDER BY confirmed_flush_lsn DESC",
            PREFIX,
            position)
        .stream()
        .map(List::getFirst)
        .findFirst();
  }

  /** Returns whether an anchor on the primary keeps the catalog rows for all users' slots. */
  static boolean coversAll(SqlSession primary) throws JobFailed {
    return primary.isTrue(
        "SELECT count(*) > 0 FROM pg_replication_slots WHERE starts_with(slot_name, ?) AND ?",
        PREFIX,
        BEHIND_ALL);
  }

  /**
   * Gives the primary an anchor for a node, unless it has a valid one. The anchor is a copy of an
   * existing slot where possible, because a new slot would be ahead of the consumers.
   */
  static void ensure(SqlSession primary, NodeId node) throws JobFailed {
    if (position(primary, node).isPresent()) {
      return;
    }
    drop(primary, node, Sql.of(Slots.WAL_STATUS + " = 'lost'"));
    primary.runWithin(
        CREATE_LIMIT,
        "SELECT pg_copy_logical_replication_slot(slot_name, ?, false, 'pgoutput')"
            + " FROM (SELECT slot_name FROM pg_replication_slots WHERE ?"
            + " ORDER BY starts_with(slot_name, ?) DESC, confirmed_flush_lsn DESC LIMIT 1) source",
        of(node),
        BEHIND_ALL,
        PREFIX);
    if (position(primary, node).isEmpty()) {
      create(primary, node, CREATE_LIMIT);
    }
  }

  /**
   * Works like {@link #ensure}, but also replaces an anchor that is ahead of a user's slot. Only
   * the node that the anchor belongs to may do that.
   */
  static void ensureBehindAll(SqlSession primary, NodeId self) throws JobFailed {
    drop(primary, self, Sql.of("NOT (?)", BEHIND_ALL));
    ensure(primary, self);
  }

  private static void drop(SqlSession session, NodeId node, Sql condition) throws JobFailed {
    session.run(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND NOT active AND ?",
        of(node),
        condition);
  }

  /** Creates an anchor at the current position, which waits for all running transactions. */
  static void create(SqlSession session, NodeId node, Duration limit) throws JobFailed {
    session.runWithin(limit, "SELECT pg_create_logical_replication_slot(?, 'pgoutput')", of(node));
  }

  /**
   * Copies this node's anchor from the upstream into a stopped data directory that has none, as
   * after a rewind or a base backup. Before the server starts, a warning names the users' slots
   * that could not be recreated from this anchor.
   */
  public void place(Endpoint upstream) throws JobFailed, IOException {
    AnchorRepair.withdrawRequest(server);
    if (server.files().isDirectory(directory()) || server.processes().postmaster().isPresent()) {
      return;
    }
    try (SqlSession session = server.sessions().on(upstream)) {
      if (!isPossible(session)) {
        return;
      }
      // Record the upstream's slots only if it is this cluster's primary. The slots of a standby or
      // of a server at the other site are not tracked afterward, so the list would go stale.
      boolean follows = isPeer(upstream) && !session.isTrue("SELECT pg_is_in_recovery()");
      SlotNotes notes =
          follows
              ? SlotNotes.of(SlotNotes.Seen.STANDBY, session)
              : new SlotNotes(SlotNotes.Seen.UNREADY, List.of());
      SwitchoverSlots.remove(server);
      notes.write(server);
      Optional<Lsn> placed = Optional.empty();
      try {
        prepare(session);
        copyFiles(session);
        placed = position(session, server.settings().node());
      } finally {
        new SlotWarnings(server).atRisk(SlotForecast.byPosition(notes, placed));
      }
    }
  }

  /**
   * Brings this running standby's anchor level with those of a new primary, before it replays that
   * primary's WAL. From version 16 on, PostgreSQL would invalidate an anchor that is further behind
   * as soon as the primary removes a catalog row.
   */
  public void catchUp(Endpoint endpoint, SqlSession upstream) throws JobFailed, IOException {
    if (!isPeer(endpoint)
        || !server.files().isDirectory(directory())
        || !AnchorRepair.needsNoRestart(server)
        || server.isStarting()
        || UserSlot.of(upstream).stream().noneMatch(UserSlot::isLogical)) {
      return;
    }
    String target =
        upstream.value(
            "SELECT max(confirmed_flush_lsn) FROM pg_replication_slots"
                + " WHERE starts_with(slot_name, ?) AND NOT pg_is_in_recovery() AND ?",
            PREFIX,
            BEHIND_ALL);
    if (target.isEmpty()) {
      return;
    }
    // A former primary's own copies of the users' slots may be invalidated too, so a promotion must
    // recreate them from now on.
    SlotNotes.of(SlotNotes.Seen.STANDBY, upstream).write(server);
    // An advance moves catalog_xmin only as far as the position at which it began.
    for (int pass = 0; pass < 2; pass++) {
      server
          .sql()
          .runWithin(
              CREATE_LIMIT,
              "SELECT pg_replication_slot_advance(slot_name, greatest(?, confirmed_flush_lsn))"
                  + " FROM pg_replication_slots WHERE slot_name = ?"
                  + ALIVE,
              Lsn.parse(target),
              of(server.settings().node()));
    }
  }

  private boolean isPeer(Endpoint endpoint) {
    return server.peers().now().stream().anyMatch(peer -> peer.endpoint().equals(endpoint));
  }

  /**
   * Makes sure that the upstream has an anchor for this node, and that this data directory either
   * has the WAL which that anchor needs or will receive it by streaming.
   */
  private void prepare(SqlSession upstream) throws JobFailed, IOException {
    NodeId self = server.settings().node();
    long start = server.waits().now();
    while (true) {
      try {
        ensureBehindAll(upstream, self);
        if (!hasWalOfAnchor(upstream)) {
          drop(upstream, self, Sql.of("true"));
          create(upstream, self, CREATE_LIMIT);
        }
        return;
      } catch (JobFailed.Sql failed) {
        // The primary's daemon may be creating the same slot.
        if (!failed.state().equals(SlotCopies.EXISTS)
            || server.waits().passed(start, CREATE_LIMIT)) {
          throw failed;
        }
        Waits.pause(SlotCopies.RETRY_PAUSE);
      }
    }
  }

  /**
   * Returns whether the local pg_wal has the WAL from the anchor's restart position on, without a
   * gap. A rewind copies all of the upstream's WAL, but a base backup copies only the newest.
   */
  private boolean hasWalOfAnchor(SqlSession upstream) throws JobFailed, IOException {
    Set<String> here =
        server.files().list(server.layout().wal()).stream()
            .map(file -> file.getFileName().toString())
            .collect(Collectors.toSet());
    // Take each segment from the newest timeline that has it, as decoding does.
    List<Boolean> found =
        upstream
            .rows(
                "SELECT max(name COLLATE \"C\") FROM pg_ls_waldir(), pg_replication_slots"
                    + " WHERE slot_name = ? AND name ~ '^[0-9A-F]{24}$'"
                    + " AND right(name, 16) COLLATE \"C\""
                    + " BETWEEN right(pg_walfile_name(restart_lsn), 16)"
                    + " AND right(pg_walfile_name(pg_current_wal_lsn()), 16)"
                    + " GROUP BY right(name, 16) ORDER BY right(name, 16) COLLATE \"C\"",
                of(server.settings().node()))
            .stream()
            .map(row -> here.contains(row.getFirst()))
            .toList();
    // Streaming will bring the segments after the last one that is here.
    return found.contains(true) && !found.subList(0, found.lastIndexOf(true)).contains(false);
  }

  /** Copies the anchor's state, and the snapshots with which decoding can start from there. */
  private void copyFiles(SqlSession upstream) throws JobFailed, IOException {
    String name = of(server.settings().node());
    for (List<String> snapshot :
        upstream.rows(
            "SELECT 'pg_logical/snapshots/' || file FROM pg_ls_dir('pg_logical/snapshots') file,"
                + " pg_replication_slots WHERE slot_name = ?"
                + " AND file ~ '^[0-9A-F]+-[0-9A-F]+[.]snap$'"
                + " AND replace(split_part(file, '.', 1), '-', '/')::pg_lsn >= restart_lsn",
            name)) {
      Path to = server.layout().data().resolve(snapshot.getFirst());
      if (!server.files().exists(to)) {
        server.files().write(to, read(upstream, snapshot.getFirst()));
      }
    }
    byte[] state = read(upstream, "pg_replslot/" + name + "/state");
    server.files().makeDirectory(directory());
    server.files().write(directory().resolve("state"), state);
  }

  private static byte[] read(SqlSession session, String file) throws JobFailed {
    return HexFormat.of()
        .parseHex(session.value("SELECT encode(pg_read_binary_file(?), 'hex')", file));
  }

  /**
   * Removes the anchors if {@code wal_level} is below logical, because the server would refuse to
   * start with them.
   */
  public void removeUnlessPossible() throws JobFailed, IOException {
    Path slots = server.layout().data().resolve("pg_replslot");
    List<Path> ours =
        server.files().list(slots).stream()
            .filter(slot -> slot.getFileName().toString().startsWith(PREFIX))
            .toList();
    if (!ours.isEmpty() && !server.startValue("wal_level").equals("logical")) {
      for (Path slot : ours) {
        server.files().deleteTree(slot);
      }
    }
  }

  /**
   * Drops the anchors of other nodes, which a demoted primary still has, and this node's own if
   * PostgreSQL has invalidated it, so that {@link AnchorRepair} can replace it.
   */
  static void dropUseless(SqlSession standby, NodeId self) throws JobFailed {
    standby.run(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
            + " AND starts_with(slot_name, ?) AND (slot_name <> ? OR "
            + Slots.WAL_STATUS
            + " = 'lost')",
        PREFIX,
        of(self));
  }

  /**
   * Drops the anchors that belong to a database other than the one in which Regent works at present
   * (its {@link MaintenanceDatabase}). Before PostgreSQL 17, a slot can be advanced only from its
   * own database, so they would retain WAL forever.
   */
  static void dropStranded(SqlSession session) throws JobFailed {
    session.run(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
            + " AND starts_with(slot_name, ?) AND database <> current_database()"
            + " AND current_database() = (?)",
        PREFIX,
        MaintenanceDatabase.PREFERRED);
  }

  /** Moves an anchor forward. On a standby, it stops at the replay position. */
  static void advance(SqlSession session, NodeId node, Lsn to) throws JobFailed {
    session.runWithin(
        ADVANCE_LIMIT,
        "SELECT pg_replication_slot_advance(slot_name, ?) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND confirmed_flush_lsn < ?"
            + " AND (NOT pg_is_in_recovery() OR confirmed_flush_lsn < pg_last_wal_replay_lsn())"
            + ALIVE,
        to,
        of(node),
        to);
  }
}
