package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Warns of replication slots that hold back WAL or VACUUM and have no consumer. A consumer that
 * polls with SQL functions leaves its slot inactive too, so a slot counts as idle only when its
 * position has also stood still for a while.
 */
public final class IdleSlots {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int MOST_NAMED = 10;

  /**
   * The name prefix of Regent's slots for data nodes. Dropping such a slot may force that node to
   * be reinitialized.
   */
  private static final String NODE_SLOT = "regent_";

  private final Waits waits;
  private final Warnings warnings;
  private Map<Slot, Long> since = Map.of();

  public IdleSlots(Waits waits, Warnings warnings) {
    this.waits = waits;
    this.warnings = warnings;
  }

  /**
   * An inactive slot that holds back WAL or VACUUM.
   *
   * @param holdsVacuum whether it has an {@code xmin} or a {@code catalog_xmin}
   */
  public record Slot(String name, Lsn position, boolean holdsVacuum) {}

  /**
   * Returns the inactive slots of a PostgreSQL server that hold back WAL or VACUUM. Regent's
   * logical slots are left out, because they only follow other slots, or belong to an upgrade that
   * has its own warning.
   *
   * @param followed the primary's slots, if the server is a standby. Regent keeps copies of them on
   *     the standby and advances those itself, so it is normal that they have no consumer. Such a
   *     copy is returned only if it has an {@code xmin}.
   */
  static List<Slot> of(SqlSession session, List<UserSlot> followed) throws JobFailed {
    return session
        .rows(
            "SELECT slot_name, coalesce(confirmed_flush_lsn, restart_lsn),"
                + " coalesce(xmin, catalog_xmin) IS NOT NULL FROM pg_replication_slots"
                + " WHERE NOT active AND restart_lsn IS NOT NULL"
                + " AND slot_name !~ '^regent(logical|upgrade)_'"
                + " AND (xmin IS NOT NULL OR (slot_name <> ALL (?)"
                + " AND coalesce(confirmed_flush_lsn, restart_lsn) < CASE WHEN pg_is_in_recovery()"
                + " THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END))"
                + " ORDER BY slot_name",
            Sql.array(followed.stream().map(UserSlot::name).toList()))
        .stream()
        .map(row -> new Slot(row.get(0), Lsn.parse(row.get(1)), row.get(2).equals("t")))
        .toList();
  }

  /**
   * Sets or clears the warning, given the inactive slots that currently hold back WAL or VACUUM.
   */
  public void update(List<Slot> inactive) {
    Map<Slot, Long> next = new HashMap<>();
    List<String> idle = new ArrayList<>();
    List<String> ofNodes = new ArrayList<>();
    for (Slot slot : inactive) {
      long first = since.getOrDefault(slot, waits.now());
      next.put(slot, first);
      if (waits.passed(first, PATIENCE)) {
        List<String> kind = slot.name().startsWith(NODE_SLOT) ? ofNodes : idle;
        kind.add(slot.name() + (slot.holdsVacuum() ? " (WAL and VACUUM)" : " (WAL)"));
      }
    }
    since = next;
    List<String> parts = new ArrayList<>();
    if (!idle.isEmpty()) {
      parts.add(
          "These replication slots have no consumer and hold back WAL or VACUUM: "
              + named(idle)
              + ". Start the consumer, or drop the slot on this node with"
              + " SELECT pg_drop_replication_slot('NAME').");
    }
    if (!ofNodes.isEmpty()) {
      parts.add(
          "Regent's slots for data nodes that are not streaming hold back WAL or VACUUM: "
              + named(ofNodes)
              + ". Each node needs its slot to catch up. Bring the node back, or remove it from"
              + " the cluster if it will not return.");
    }
    warnings.set(
        WarningCode.IDLE_SLOT,
        parts.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", parts)));
  }

  private static String named(List<String> slots) {
    return String.join(", ", slots.subList(0, Math.min(MOST_NAMED, slots.size())))
        + (slots.size() > MOST_NAMED ? " and " + (slots.size() - MOST_NAMED) + " more" : "");
  }
}
