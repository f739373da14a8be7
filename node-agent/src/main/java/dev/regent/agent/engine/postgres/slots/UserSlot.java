package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A permanent replication slot that a user created, for example for a subscription.
 *
 * @param plugin the output plugin of a logical slot, or an empty text for a physical slot
 * @param position the position before which the consumer needs no more changes
 * @param database the database of a logical slot
 * @param failover whether the slot has the {@code failover} option of PostgreSQL 17 and later
 */
public record UserSlot(
    String name, String plugin, Lsn position, String database, boolean failover) {
  /** Matches the names of the physical slots and the anchors that Regent keeps for data nodes. */
  static final String OURS = "^(regent|regentlogical)_";

  /** The name prefix of an online upgrade's slots, which stay on one node. */
  public static final String OF_UPGRADE = "regentupgrade_";

  /** A condition on {@code pg_replication_slots} that selects the users' permanent slots. */
  static final Sql OF_USERS =
      Sql.of(
          "NOT temporary AND slot_name !~ ? AND NOT starts_with(slot_name, ?)", OURS, OF_UPGRADE);

  public UserSlot(String name, String plugin, Lsn position, String database) {
    this(name, plugin, position, database, false);
  }

  boolean isLogical() {
    return !plugin.isEmpty();
  }

  /** Returns this slot with a position that is not past the limit. */
  UserSlot notPast(Lsn limit) {
    return limit.isAtLeast(position) ? this : new UserSlot(name, plugin, limit, database, failover);
  }

  /**
   * Returns the valid slots of a server, except those that a standby synchronizes by itself with
   * {@code sync_replication_slots}.
   */
  public static List<UserSlot> of(SqlSession session) throws JobFailed {
    List<UserSlot> slots = new ArrayList<>();
    for (List<String> row :
        session.rows(
            "SELECT slot_name, plugin, coalesce(confirmed_flush_lsn, restart_lsn), database,"
                + " to_json(s) ->> 'failover' FROM pg_replication_slots s"
                + " WHERE ? AND restart_lsn IS NOT NULL"
                + " AND coalesce(to_json(s) ->> 'wal_status', '') <> 'lost'"
                + " AND NOT (pg_is_in_recovery() AND coalesce(to_json(s) ->> 'synced' = 'true',"
                + " false)) ORDER BY slot_name",
            OF_USERS)) {
      boolean failover = row.get(4).equals("true");
      slots.add(new UserSlot(row.get(0), row.get(1), Lsn.parse(row.get(2)), row.get(3), failover));
    }
    return slots;
  }

  /** Returns the names of the slots that PostgreSQL has invalidated, each with its reason. */
  static SortedMap<String, String> invalidated(SqlSession session) throws JobFailed {
    SortedMap<String, String> reasons = new TreeMap<>();
    session
        .rows(
            "SELECT slot_name, coalesce(to_json(s) ->> 'invalidation_reason', CASE WHEN restart_lsn"
                + " IS NOT NULL AND to_json(s) ->> 'conflicting' = 'true'"
                + " THEN 'conflict with recovery' ELSE 'wal_removed' END)"
                + " FROM pg_replication_slots s WHERE ? AND to_json(s) ->> 'wal_status' = 'lost'",
            OF_USERS)
        .forEach(row -> reasons.put(row.get(0), row.get(1)));
    return reasons;
  }

  static boolean isIn(List<UserSlot> slots, String name) {
    return slots.stream().anyMatch(slot -> slot.name().equals(name));
  }
}
