package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the primary's slots that would not survive the promotion of this standby. Each result maps
 * the name of a slot to the reason.
 */
final class SlotForecast {
  static final String INVALIDATED = "invalidated by PostgreSQL";

  private static final String BEHIND = "the consumer needs older WAL than this node retains";

  private SlotForecast() {}

  /**
   * Finds the risks that follow from {@code notes} and the position of this node's {@link
   * LogicalAnchor}. This needs no running server.
   */
  static Map<String, String> byPosition(SlotNotes notes, Optional<Lsn> anchor) {
    Map<String, String> risks = new TreeMap<>();
    notes.invalidated().forEach(name -> risks.put(name, INVALIDATED));
    for (UserSlot slot : logical(notes)) {
      if (anchor.isEmpty()) {
        risks.put(slot.name(), "this node lacks its regentlogical slot");
      } else if (!slot.position().isAtLeast(anchor.get())) {
        risks.put(slot.name(), BEHIND);
      } else if (notes.as() == SlotNotes.Seen.UNREADY) {
        risks.put(slot.name(), "the primary lacks the regentlogical slot of this node");
      }
    }
    return risks;
  }

  static Map<String, String> of(SlotNotes notes, SqlSession own, NodeId self) throws JobFailed {
    Map<String, String> risks = new TreeMap<>();
    for (UserSlot slot : notes.slots()) {
      (slot.isLogical() ? ofLogical(own, slot) : ofPhysical(own, slot))
          .ifPresent(why -> risks.put(slot.name(), why));
    }
    Optional<Lsn> anchor =
        notes.hasLogical() ? LogicalAnchor.position(own, self) : Optional.empty();
    byPosition(notes, anchor).forEach(risks::putIfAbsent);
    List<String> logical = logical(notes).stream().map(UserSlot::name).toList();
    if (!logical.isEmpty() && !hasRoom(own, logical)) {
      logical.forEach(
          name -> risks.putIfAbsent(name, "max_replication_slots is too low on this node"));
    }
    return risks;
  }

  /** Finds the physical slots that have no position yet, of which standbys keep no copy. */
  static Map<String, String> unused(SqlSession primary) throws JobFailed {
    return primary
        .rows(
            "SELECT slot_name FROM pg_replication_slots WHERE ? AND restart_lsn IS NULL"
                + " AND slot_type = 'physical' AND NOT active",
            UserSlot.OF_USERS)
        .stream()
        .collect(Collectors.toMap(List::getFirst, _ -> "no consumer has connected yet"));
  }

  private static List<UserSlot> logical(SlotNotes notes) {
    return notes.slots().stream().filter(UserSlot::isLogical).toList();
  }

  private static Optional<String> ofLogical(SqlSession own, UserSlot slot) throws JobFailed {
    if (!LogicalAnchor.isPossible(own)) {
      return Optional.of("wal_level is not logical on this node");
    }
    if (slot.database().indexOf(SqlSession.UNREADABLE) >= 0) {
      return Optional.of("the name of the database is not valid UTF-8");
    }
    if (own.isTrue(
        "SELECT count(*) > 0 FROM pg_database WHERE datname = ? AND NOT datallowconn",
        slot.database())) {
      return Optional.of("the database does not allow connections");
    }
    // Only recent minor releases have the setting output_plugin_libraries.
    if (own.isTrue(
        "SELECT coalesce(bool_and(btrim(name, ' \"') <> ?), false) FROM regexp_split_to_table("
            + "current_setting('output_plugin_libraries', true), ',') name",
        slot.plugin())) {
      return Optional.of("output_plugin_libraries on this node does not list the output plugin");
    }
    try {
      own.run("LOAD ?", slot.plugin());
      return Optional.empty();
    } catch (JobFailed.Sql failed) {
      if (own.isBroken()) {
        throw failed;
      }
      return Optional.of("this node cannot load the output plugin: " + SlotWarnings.reason(failed));
    }
  }

  /**
   * Returns why this node's copy of a physical slot would not serve its consumer, if it would not.
   * A slot retains WAL from the beginning of the segment that contains its position.
   */
  private static Optional<String> ofPhysical(SqlSession own, UserSlot slot) throws JobFailed {
    String retains =
        own.value(
            "SELECT bool_and(restart_lsn - ?::pg_lsn <= (restart_lsn - '0/0'::pg_lsn)"
                + " % pg_size_bytes(current_setting('wal_segment_size')))"
                + " FROM pg_replication_slots WHERE slot_name = ?",
            slot.position(), slot.name());
    return switch (retains) {
      case "t" -> Optional.empty();
      case "f" -> Optional.of(BEHIND);
      default -> Optional.of("this node could not create its copy; check max_replication_slots");
    };
  }

  private static boolean hasRoom(SqlSession own, List<String> names) throws JobFailed {
    return own.isTrue(
        "SELECT count(*) + ?::int <= current_setting('max_replication_slots')::int"
            + " FROM pg_replication_slots WHERE slot_name <> ALL (?)",
        names.size(),
        Sql.array(names));
  }
}
