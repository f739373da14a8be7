package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds subscribers that received more from the old primary than the new primary has.
 *
 * <p>A primary can send changes to subscribers before its standbys have them. If it then fails,
 * such a subscriber has changes that the database lost. It also resumes at a later position, and so
 * misses the changes that the new primary wrote before that position. The subscriber reveals this
 * position when it first connects.
 */
final class SubscribersAhead {

  private final ServerContext server;
  private final Set<String> watched = new TreeSet<>();
  private final Set<String> ahead = new TreeSet<>();

  SubscribersAhead(ServerContext server) {
    this.server = server;
  }

  /** Watches for the first connection to logical slots that a failover has recreated. */
  void watch(List<String> slots) {
    watched.addAll(slots);
  }

  void forget() {
    watched.clear();
    ahead.clear();
    tell();
  }

  /**
   * Checks the watched slots on the primary. A slot that is dropped to be recreated, as the warning
   * advises, is forgotten.
   */
  void look(SqlSession own, List<UserSlot> here) throws JobFailed, IOException {
    watched.removeIf(name -> !UserSlot.isIn(here, name));
    ahead.removeIf(name -> !UserSlot.isIn(here, name));
    if (!watched.isEmpty()) {
      Optional<Lsn> begin = TimelineHistory.ofPrimary(own).begin();
      for (List<String> row :
          own.rows(
              "SELECT slot_name, substring(query FROM 'LOGICAL ([0-9A-F]+/[0-9A-F]+)')"
                  + " FROM pg_replication_slots JOIN pg_stat_activity ON pid = active_pid"
                  + " WHERE slot_type = 'logical' AND query LIKE 'START_REPLICATION%'")) {
        boolean first = watched.remove(row.get(0));
        boolean known = first && begin.isPresent() && !row.get(1).isEmpty();
        if (known && !begin.get().isAtLeast(Lsn.parse(row.get(1)))) {
          ahead.add(row.get(0));
        }
      }
    }
    tell();
  }

  private void tell() {
    server
        .warnings()
        .set(
            WarningCode.SUBSCRIBER_AHEAD,
            Optional.of(
                    "consumers of these logical slots may have changes that were lost with the old"
                        + " primary, and lack others made here since: "
                        + String.join(", ", ahead)
                        + "; compare them, or recreate the slots and copy the data again"
                        + " (docs/operations/replication-slots.md)")
                .filter(_ -> !ahead.isEmpty()));
  }
}
