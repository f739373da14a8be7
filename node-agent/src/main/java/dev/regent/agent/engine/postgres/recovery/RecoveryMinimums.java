package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.config.settings.parameters.ServerParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the five settings that must not be lower in recovery than on the primary that wrote the
 * WAL, or the server refuses to start. Since every start begins in recovery (H1), the values in
 * pg_control are a minimum. A lower value is raised, with a warning. The same applies to the
 * settings that replication itself needs. {@link SettingsLowering} lowers the minimums.
 */
public record RecoveryMinimums(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryMinimums.class);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

  private static final int FIRST_WITH_ORIGIN_LIMIT = 18;
  private static final int ORIGIN_BYTES = 16;

  private static final String IS_PAUSED =
      "SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END";

  public static final List<String> SETTINGS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  /** The abbreviations that pg_controldata prints for long names. */
  private static final Map<String, String> LABELS =
      Map.of(
          "max_prepared_transactions", "max_prepared_xacts",
          "max_locks_per_transaction", "max_locks_per_xact");

  /**
   * Returns the settings that must be raised, with their new values. The configuration files must
   * have been written already.
   */
  public Map<String, String> raised() throws JobFailed, IOException {
    Map<String, Integer> floors = ofWal();
    floors.put("max_replication_slots", slotsOnDisk());
    if (Versions.of(server.layout()) >= FIRST_WITH_ORIGIN_LIMIT) {
      floors.put("max_active_replication_origins", originsOnDisk());
    }
    ServerParameters.least(server.peers().dataNodes())
        .forEach((setting, least) -> floors.merge(setting, least, Math::max));
    Map<String, String> raised = new LinkedHashMap<>();
    for (Map.Entry<String, Integer> floor : floors.entrySet()) {
      int configured = configured(floor.getKey());
      if (configured < floor.getValue()) {
        LOG.warn(
            "setting={} value={} raised to {}, which the WAL or replication needs",
            floor.getKey(),
            configured,
            floor.getValue());
        raised.put(floor.getKey(), floor.getValue().toString());
      }
    }
    if (server.startValue("wal_level").equals("minimal")) {
      LOG.warn("setting=wal_level value=minimal raised to replica, which a standby needs");
      raised.put("wal_level", "replica");
    }
    return raised;
  }

  /** Counts the replication slots. A server with more than max_replication_slots does not start. */
  private int slotsOnDisk() throws IOException {
    Path slots = server.layout().data().resolve("pg_replslot");
    return server.files().list(slots).size();
  }

  /**
   * Counts the replication origins, which must also fit their limit for the server to start. The
   * division drops the file's header, which is shorter than one entry.
   */
  private int originsOnDisk() throws IOException {
    Path file = server.layout().data().resolve("pg_logical/replorigin_checkpoint");
    return server.files().exists(file) ? (int) (server.files().size(file) / ORIGIN_BYTES) : 0;
  }

  /** Returns the values that the primary had when it wrote the last replayed WAL. */
  private Map<String, Integer> ofWal() throws JobFailed, IOException {
    ControlFile control = ControlFile.read(server);
    Map<String, Integer> floors = new TreeMap<>();
    for (String setting : SETTINGS) {
      floors.put(setting, minimum(control, setting));
    }
    return floors;
  }

  static int minimum(ControlFile control, String setting) {
    String label = LABELS.getOrDefault(setting, setting) + " setting";
    return Integer.parseInt(control.fields().getOrDefault(label, "0"));
  }

  /**
   * Stops this standby if replay has paused because the primary was started with a higher value.
   * Such a standby can neither continue nor be promoted, and its next start raises the value.
   * PostgreSQL 13 and older exit by themselves instead of pausing.
   *
   * @return whether the server was told to stop
   */
  public boolean stopIfTooLow(SqlSession session) throws JobFailed, IOException {
    if (!session.isTrue(IS_PAUSED)) {
      return false;
    }
    for (Map.Entry<String, Integer> floor : ofWal().entrySet()) {
      String value =
          session.value("SELECT setting FROM pg_settings WHERE name = ?", floor.getKey());
      if (Integer.parseInt(value) < floor.getValue()) {
        LOG.warn(
            "Restarting PostgreSQL, because {} is {} here and {} on the primary",
            floor.getKey(),
            value,
            floor.getValue());
        FastShutdown.stop(server, STOP_LIMIT);
        return true;
      }
    }
    return false;
  }

  private int configured(String setting) throws JobFailed, IOException {
    return Integer.parseInt(server.startValue(setting));
  }
}
