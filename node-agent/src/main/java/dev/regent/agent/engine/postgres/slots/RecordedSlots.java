package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import java.util.ArrayList;
import java.util.List;

/**
 * The logical slots that the commit library has listed in the WAL (S10). It writes the list
 * whenever a client creates or drops a slot, so the list can be newer than the {@link SlotNotes}.
 */
final class RecordedSlots {
  private static final String LINES =
      "SELECT slot_name, field[5], field[2], datname, field[4]"
          + " FROM regexp_matches(shobj_description(?::regrole, 'pg_authid'), ?, 'gn') field,"
          + " LATERAL (SELECT field[1] AS slot_name, false AS temporary) slot, pg_database d"
          + " WHERE d.oid::text = field[3] AND ?";
  private static final String LINE = "^([a-z0-9_]+) ([0-9A-F]+/[0-9A-F]+) ([0-9]+) ([01]) (.+)$";

  private RecordedSlots() {}

  /**
   * Returns the noted slots together with those that were created after the notes. A listed slot
   * that this node's anchor has passed is left out, because this node would have noted it then.
   */
  static List<UserSlot> addedTo(SlotNotes notes, SqlSession own) throws JobFailed {
    List<UserSlot> slots = new ArrayList<>(notes.slots());
    for (List<String> row :
        own.rows(LINES, RolePasswords.REPLICATION_ROLE, LINE, UserSlot.OF_USERS)) {
      UserSlot listed =
          new UserSlot(
              row.get(0), row.get(1), Lsn.parse(row.get(2)), row.get(3), row.get(4).equals("1"));
      // A slot that was dropped and created again has a later position.
      slots.removeIf(
          it -> it.name().equals(listed.name()) && !it.position().isAtLeast(listed.position()));
      if (!UserSlot.isIn(slots, listed.name())
          && (UserSlot.isIn(notes.slots(), listed.name())
              || LogicalAnchor.covering(own, listed.position()).isPresent())) {
        slots.add(listed);
      }
    }
    return slots;
  }
}
