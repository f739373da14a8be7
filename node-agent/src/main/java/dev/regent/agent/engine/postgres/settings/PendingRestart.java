package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.agent.engine.postgres.commits.CommitLibrary;
import dev.regent.agent.engine.postgres.commits.CommitLibraryCheck;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.DelayedReplay;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.recovery.SettingsLowering;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.report.LowerSettings;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warns about changed settings that take effect only after a restart. */
public record PendingRestart(ServerContext server) implements PeriodicChecks.Check {
  private static final String CHANGED =
      "SELECT name, current_setting(name), coalesce((SELECT f.setting FROM pg_file_settings f"
          + " WHERE f.name = s.name ORDER BY f.seqno DESC LIMIT 1), boot_val)"
          + " FROM pg_settings s WHERE pending_restart ORDER BY name";

  /**
   * Tests for a standby that uses the archive without Regent's control (A3), because an earlier
   * release or another program started it.
   */
  private static final String READS_ARCHIVE_FREELY =
      "SELECT CASE WHEN pg_is_in_recovery() AND current_setting('restore_command') <> '' THEN"
          + " (SELECT source <> 'command line' FROM pg_settings WHERE name = 'restore_command')"
          + " ELSE false END";

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    List<List<String>> changed = new ArrayList<>(session.rows(CHANGED));
    if (server.files().exists(server.layout().preloadSettings())) {
      changed.removeIf(row -> row.getFirst().equals(CommitLibrary.PRELOAD));
      new CommitLibraryCheck(server).pendingLibraries(session).ifPresent(changed::add);
    }
    // Up to version 13, PostgreSQL takes the override on the command line for a pending change.
    changed.removeIf(row -> row.getFirst().equals(RestoreCommand.SETTING));
    changed.addAll(DelayedReplay.notInForce(server, session));
    List<SettingsLowering.Change> limits = new SettingsLowering(server).pending(session);
    changed.removeIf(row -> RecoveryMinimums.SETTINGS.contains(row.getFirst()));
    limits.forEach(one -> changed.add(List.of(one.name(), "" + one.now(), "" + one.next())));
    boolean lowersPrimary =
        limits.stream().anyMatch(one -> one.next() < one.now())
            && !session.isTrue("SELECT pg_is_in_recovery()");
    List<String> texts = new ArrayList<>(changed.stream().map(PendingRestart::text).toList());
    if (session.isTrue(READS_ARCHIVE_FREELY)) {
      texts.add("restore_command comes under Regent's control, which a safe failover needs,");
    }
    server
        .warnings()
        .set(
            WarningCode.PENDING_RESTART,
            texts.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    String.join(", ", texts)
                        + " at its next start; to apply that without losing a write, run regent"
                        + " restart --pending once the cluster is redundant"
                        + (lowersPrimary ? LowerSettings.NEED_PRIMARY_RESTART : "")));
  }

  private static String text(List<String> row) {
    String name = row.getFirst();
    return "%s from %s to %s"
        .formatted(
            name, ServerSettings.shown(name, row.get(1)), ServerSettings.shown(name, row.get(2)));
  }
}
