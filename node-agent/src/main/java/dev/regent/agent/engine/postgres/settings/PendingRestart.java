package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.commits.CommitLibrary;
import dev.regent.agent.engine.postgres.commits.CommitLibraryCheck;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.DelayedReplay;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Warns about changed settings that take effect only after a restart. */
public record PendingRestart(ServerContext server) implements PeriodicChecks.Check {
  private static final String CHANGED =
      "SELECT name, current_setting(name), coalesce((SELECT f.setting FROM pg_file_settings f"
          + " WHERE f.name = s.name ORDER BY f.seqno DESC LIMIT 1), boot_val)"
          + " FROM pg_settings s WHERE pending_restart ORDER BY name";

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    List<List<String>> changed = new ArrayList<>(session.rows(CHANGED));
    if (server.files().exists(server.layout().preloadSettings())) {
      changed.removeIf(row -> row.getFirst().equals(CommitLibrary.PRELOAD));
      new CommitLibraryCheck(server).pendingLibraries(session).ifPresent(changed::add);
    }
    changed.addAll(DelayedReplay.notInForce(server, session));
    server
        .warnings()
        .set(
            WarningCode.PENDING_RESTART,
            changed.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    changed.stream().map(PendingRestart::text).collect(Collectors.joining(", "))
                        + " at its next start; to apply that without losing a write, run regent"
                        + " restart --pending once the cluster is redundant"));
  }

  private static String text(List<String> row) {
    String name = row.getFirst();
    return "%s from %s to %s"
        .formatted(
            name, ServerSettings.shown(name, row.get(1)), ServerSettings.shown(name, row.get(2)));
  }
}
