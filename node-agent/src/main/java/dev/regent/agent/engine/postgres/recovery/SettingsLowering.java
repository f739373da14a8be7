package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.SkippedTimelines;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the settings for which pg_control holds a minimum ({@link RecoveryMinimums}, M15). Only a
 * server outside recovery can record lower values, and every start begins in recovery (H1). During
 * an ordered restart, the stopped primary therefore runs once in single-user mode, where it accepts
 * no connection and runs no statement. The standbys learn the values from the WAL that it writes.
 */
public record SettingsLowering(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsLowering.class);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Selects what may change. A value that Regent has raised comes from the command line. */
  private static final String CANDIDATES =
      "SELECT name, setting, coalesce((SELECT f.setting FROM pg_file_settings f"
          + " WHERE f.name = s.name ORDER BY f.seqno DESC LIMIT 1), boot_val)"
          + " FROM pg_settings s WHERE name = ANY (string_to_array(?, ','))"
          + " AND (pending_restart OR source = 'command line') ORDER BY name";

  /** A setting that has another value after the next restart. */
  public record Change(String name, int now, int next) {}

  /** Returns what a restart would change. A standby cannot go below its primary's values. */
  public List<Change> pending(SqlSession session) throws JobFailed, IOException {
    List<Change> changes = new ArrayList<>();
    for (List<String> row : session.rows(CANDIDATES, String.join(",", RecoveryMinimums.SETTINGS))) {
      String name = row.getFirst();
      int now = Integer.parseInt(row.get(1));
      // Only PostgreSQL can interpret a number such as 1e3.
      String configured =
          row.get(2).matches("0|[1-9]\\d{0,8}") ? row.get(2) : server.startValue(name);
      int next = atLeastNeeded(name, configured);
      if (next < now && session.isTrue("SELECT pg_is_in_recovery()")) {
        next =
            Math.clamp(RecoveryMinimums.minimum(ControlFile.readBeside(server), name), next, now);
      }
      if (next != now) {
        changes.add(new Change(name, now, next));
      }
    }
    return changes;
  }

  /**
   * Records lower values, if any are configured and the server has shut down cleanly as a primary.
   * If PostgreSQL refuses them, the old minimums stay, and the server still starts.
   */
  public void record(DataDirectory directory) throws JobFailed, IOException {
    try {
      ControlFile control = ControlFile.read(server);
      if (control.state().equals(ControlFile.SHUT_DOWN) && isAnyAbove(control)) {
        runAlone(directory, control);
      }
    } catch (JobFailed failed) {
      if (failed.code() == ProblemCode.CANCELLED) {
        throw failed;
      }
      LOG.warn("Lower settings may not take effect: {}", failed.getMessage());
    }
  }

  private boolean isAnyAbove(ControlFile control) throws JobFailed, IOException {
    for (String name : RecoveryMinimums.SETTINGS) {
      if (wanted(name) < RecoveryMinimums.minimum(control, name)) {
        return true;
      }
    }
    return false;
  }

  private void runAlone(DataDirectory directory, ControlFile control)
      throws JobFailed, IOException {
    Map<String, String> settings = new TreeMap<>(new RecoveryMinimums(server).raised());
    for (String name : RecoveryMinimums.SETTINGS) {
      settings.put(
          name, Integer.toString(Math.min(wanted(name), RecoveryMinimums.minimum(control, name))));
    }
    // Any other change waits for the real start, and nothing that slows this one down is loaded.
    settings.put("wal_level", control.fields().getOrDefault("wal_level setting", "replica"));
    settings.put("shared_preload_libraries", "");
    settings.put("session_preload_libraries", "");
    settings.put("shared_buffers", "16MB");
    List<String> command =
        new ArrayList<>(List.of(server.settings().program("postgres"), "--single"));
    command.addAll(RegentSettings.arguments(server.layout()));
    settings.forEach((key, value) -> command.addAll(List.of("-c", key + "=" + value)));
    command.add("template1");
    LOG.info("Recording the lower settings in single-user mode");
    // After a crash, this run must not look like a promotion by hand (A2).
    new ManualPromotion(server.layout())
        .announceOwn(new SkippedTimelines(server.layout(), server.files()).newestUsed());
    try {
      // PostgreSQL refuses single-user mode in a directory with this file.
      server.files().delete(server.layout().standbySignal());
      server.helpers().run(Tool.other("lower-settings"), command, LIMIT);
    } finally {
      directory.restoreStandbySignal();
    }
  }

  private int wanted(String name) throws JobFailed, IOException {
    return atLeastNeeded(name, server.startValue(name));
  }

  private int atLeastNeeded(String name, String configured) {
    return Math.max(
        Integer.parseInt(configured),
        ServerParameters.least(server.peers().dataNodes()).getOrDefault(name, 0));
  }
}
