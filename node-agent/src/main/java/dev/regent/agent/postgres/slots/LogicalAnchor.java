package dev.regent.agent.postgres.slots;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Sql;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Regent's own logical slot of a node, from which a new primary makes those of the old one.
 *
 * <p>A server in recovery cannot make a logical slot (before 16), but it keeps one that lies in its
 * directory when it starts, and can advance it. The anchor never passes a position that a user's
 * logical slot of the primary still needs; so, after a promotion, copies of it are slots that lack
 * nothing, for every database and plugin. The primary has one for each data node, which is never
 * ahead of that node's and so keeps the catalog rows that decoding there needs.
 */
public record LogicalAnchor(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(LogicalAnchor.class);

  private static final String PREFIX = "regentlogical_";
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(3);
  private static final Duration ADVANCE_LIMIT = Duration.ofSeconds(10);
  private static final String ALIVE = " AND " + Slots.WAL_STATUS + " <> 'lost'";

  static String of(NodeId node) {
    return PREFIX + node.slotPart();
  }

  private Path directory() {
    return server.layout().data().resolve("pg_replslot").resolve(of(server.settings().node()));
  }

  /** Of a server that writes what decoding needs. */
  static boolean isPossible(SqlSession session) throws JobFailed {
    return session.value("SELECT current_setting('wal_level')").equals("logical");
  }

  /** Where it is, if there is one that still has its WAL. */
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

  /** On a primary, which can make one at any time. */
  static void ensure(SqlSession primary, NodeId node) throws JobFailed {
    if (position(primary, node).isEmpty()) {
      create(primary, node);
    }
  }

  private static void create(SqlSession primary, NodeId node) throws JobFailed {
    String name = of(node);
    primary.run(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
        name);
    try {
      // It waits for the end of every transaction that runs.
      primary.runWithin(
          CREATE_LIMIT, "SELECT pg_create_logical_replication_slot(?, 'pgoutput')", name);
    } catch (JobFailed.Sql failed) {
      // The primary itself may have made it in the meantime.
      if (position(primary, node).isEmpty()) {
        throw failed;
      }
    }
  }

  /** Puts it into a directory that has none and no server, as the upstream has it. */
  public void place(Endpoint upstream) throws JobFailed, IOException {
    if (server.files().isDirectory(directory()) || server.processes().postmaster().isPresent()) {
      return;
    }
    try (SqlSession session = server.sessions().in(upstream, "postgres")) {
      if (!isPossible(session)) {
        return;
      }
      create(session, server.settings().node());
      String name = of(server.settings().node());
      // What it decodes by from its beginning on; a server makes such files as it decodes.
      copy(
          session,
          Sql.of(
              "SELECT 'pg_logical/snapshots/' || file FROM pg_ls_dir('pg_logical/snapshots') file,"
                  + " pg_replication_slots WHERE slot_name = ?"
                  + " AND file ~ '^[0-9A-F]+-[0-9A-F]+[.]snap$'"
                  + " AND replace(split_part(file, '.', 1), '-', '/')::pg_lsn >= restart_lsn",
              name));
      server.files().makeDirectory(directory());
      copy(session, Sql.of("SELECT ?", "pg_replslot/" + name + "/state"));
    }
  }

  private void copy(SqlSession session, Sql files) throws JobFailed, IOException {
    for (List<String> file : session.rows(files)) {
      String hex = session.value("SELECT encode(pg_read_binary_file(?), 'hex')", file.getFirst());
      Path to = server.layout().data().resolve(file.getFirst());
      server.files().write(to, HexFormat.of().parseHex(hex));
    }
  }

  /** With it a server does not start that is told to write less than logical decoding needs. */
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
   * A demoted primary keeps only its own: the others' are on the new one. One that lost its WAL
   * goes too, so that the next start brings another.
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

  /** Forward, never back; in recovery not past what is replayed. */
  static void advance(SqlSession session, NodeId node, Lsn to) throws JobFailed {
    session.runWithin(
        ADVANCE_LIMIT,
        "SELECT pg_replication_slot_advance(slot_name, ?) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND confirmed_flush_lsn < ?"
            + ALIVE,
        to,
        of(node),
        to);
  }

  /** Makes a user's logical slot on a primary, where it lacks nothing that its consumer needs. */
  static void carry(SqlSession inItsDatabase, NodeId primary, UserSlot slot) throws JobFailed {
    Optional<Lsn> from = position(inItsDatabase, primary);
    if (from.filter(slot.position()::isAtLeast).isEmpty()) {
      throw JobFailed.stop(
          ProblemCode.NO_ANCHOR,
          "%s needs changes from %s on, %s can give them from %s on"
              .formatted(
                  slot.name(),
                  slot.position(),
                  primary,
                  from.map(Lsn::toString).orElse("nowhere")));
    }
    inItsDatabase.run(
        "SELECT pg_copy_logical_replication_slot(?, ?, false, ?)",
        of(primary),
        slot.name(),
        slot.plugin());
    try {
      // So that a consumer which does not know its own position gets little twice.
      inItsDatabase.runWithin(
          ADVANCE_LIMIT, "SELECT pg_replication_slot_advance(?, ?)", slot.name(), slot.position());
    } catch (JobFailed.Sql inUse) {
      LOG.info("Could not advance replication slot {}: {}", slot.name(), inUse.getMessage());
    }
  }
}
