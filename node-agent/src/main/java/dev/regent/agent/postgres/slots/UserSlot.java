package dev.regent.agent.postgres.slots;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import java.util.ArrayList;
import java.util.List;

/**
 * A lasting replication slot that a user made: for a subscriber, a foreign standby, pg_receivewal.
 *
 * @param plugin of a logical slot; empty for a physical one
 * @param database of a logical slot
 * @param position up to there its consumer needs nothing more
 */
public record UserSlot(String name, String plugin, Lsn position, String database) {
  /** Regent's own begin like this. */
  static final String OURS = "^(regent|regentlogical)_";

  /** The slots of an online upgrade, which stay on one node, begin like this. */
  public static final String OF_UPGRADE = "regentupgrade_";

  boolean isLogical() {
    return !plugin.isEmpty();
  }

  /**
   * Those of a server that still have their WAL. What a standby of 17 or later synchronises itself
   * ({@code sync_replication_slots}) is left to it.
   */
  public static List<UserSlot> of(SqlSession session) throws JobFailed {
    List<UserSlot> slots = new ArrayList<>();
    for (List<String> row :
        session.rows(
            "SELECT slot_name, plugin, coalesce(confirmed_flush_lsn, restart_lsn), database"
                + " FROM pg_replication_slots s WHERE NOT temporary AND restart_lsn IS NOT NULL"
                + " AND coalesce(to_json(s) ->> 'wal_status', '') <> 'lost' AND slot_name !~ ?"
                + " AND NOT starts_with(slot_name, ?)"
                + " AND NOT (pg_is_in_recovery() AND coalesce(to_json(s) ->> 'synced' = 'true',"
                + " false)) ORDER BY slot_name",
            OURS,
            OF_UPGRADE)) {
      slots.add(new UserSlot(row.get(0), row.get(1), Lsn.parse(row.get(2)), row.get(3)));
    }
    return slots;
  }

  static boolean isIn(List<UserSlot> slots, String name) {
    return slots.stream().anyMatch(slot -> slot.name().equals(name));
  }
}
