package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.slots.IdleSlots;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of idle slots on a primary, and of a primary that overwrites its standbys' settings. */
final class GaussChecks {
  private static final Logger LOG = LoggerFactory.getLogger(GaussChecks.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /**
   * The warning for a primary that was already running when Regent took it over. Regent's value of
   * {@code sync_config_strategy}, which turns the copying off, applies only after a restart.
   */
  private static final String COPIES_SETTINGS =
      "This primary still copies its postgresql.conf to the standbys at each reload, which"
          + " overwrites changes that were made there. A switchover or a restart ends that.";

  private final Waits waits;
  private final Warnings warnings;
  private final IdleSlots idle;
  private long last;

  GaussChecks(Waits waits, Warnings warnings) {
    this.waits = waits;
    this.warnings = warnings;
    this.idle = new IdleSlots(waits, warnings);
    this.last = waits.now() - INTERVAL.toNanos();
  }

  /**
   * Checks a primary's slots and settings if the interval has passed. A failed check says nothing
   * about the server's health, and is repeated later.
   */
  void runIfDue(Gsql sql, GaussStatus look, Lsn written) throws IOException {
    if (look.inRecovery()) {
      idle.update(List.of());
      warnings.set(WarningCode.SETTINGS, Optional.empty());
    } else if (waits.passed(last, INTERVAL)) {
      last = waits.now();
      try {
        idle.update(inactiveSlots(sql, written));
        String strategy = sql.row("current_setting('sync_config_strategy')").getFirst();
        warnings.set(
            WarningCode.SETTINGS,
            Optional.of(COPIES_SETTINGS).filter(_ -> !strategy.equals("none_node")));
      } catch (JobFailed failed) {
        LOG.info("Slots and settings were not checked: {}", failed.getMessage());
      }
    }
  }

  /**
   * Returns the inactive replication slots that retain WAL or hold back vacuum. openGauss names a
   * standby's slot after its {@code application_name}, so these include the slot that a standby
   * used before Regent changed that name.
   */
  private static List<IdleSlots.Slot> inactiveSlots(Gsql sql, Lsn written)
      throws JobFailed, IOException {
    return sql
        .select(
            "slot_name, restart_lsn, xmin, catalog_xmin FROM pg_replication_slots"
                + " WHERE NOT active ORDER BY slot_name")
        .stream()
        .filter(row -> !row.get(1).isEmpty())
        .map(row ->
            new IdleSlots.Slot(
                row.get(0), Lsn.parse(row.get(1)), !(row.get(2) + row.get(3)).isEmpty()))
        .filter(slot -> slot.holdsVacuum() || !slot.position().isAtLeast(written))
        .toList();
  }
}
