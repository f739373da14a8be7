package dev.regent.agent.postgres.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a new cluster needs from the ledger of a lost one. The primary writes it into its data
 * directory before each backup, so it is encrypted, restored and expired with that backup.
 *
 * @param parameters the cluster's settings, without those that turn archiving on
 * @param rules one text, or none if each node used its own pg_hba.conf
 */
public record ClusterRecord(
    String database,
    ProtectionMode mode,
    int highestTimeline,
    SortedMap<String, String> parameters,
    List<String> rules,
    BackupSchedule schedule) {
  private static final String FILE = "regent_cluster.json";
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .registerModule(new JavaTimeModule())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /** The record of a cluster whose data nodes use {@code settings}. */
  public static ClusterRecord of(DatabaseName name, DatabaseState state, ServerSettings settings) {
    SortedMap<String, String> parameters = new TreeMap<>(settings.parameters());
    parameters.keySet().removeIf(parameter -> parameter.startsWith("archive_"));
    return new ClusterRecord(
        name.name(),
        state.wantedMode(),
        state.highestTimeline().number(),
        parameters,
        settings.accessRules().stream().toList(),
        state.backups().orElseThrow().plan().schedule());
  }

  /** Empty for a backup that Regent did not take. */
  public static Optional<ClusterRecord> read(PostgresFiles files, Path dataDirectory)
      throws IOException {
    Path file = dataDirectory.resolve(FILE);
    try {
      return files.exists(file)
          ? Optional.of(MAPPER.readValue(files.readBytes(file), ClusterRecord.class))
          : Optional.empty();
    } catch (JsonProcessingException malformed) {
      throw new IOException(file + " is damaged", malformed);
    }
  }

  public void write(PostgresFiles files, Path dataDirectory) throws IOException {
    files.write(dataDirectory.resolve(FILE), MAPPER.writeValueAsBytes(this));
  }

  /** Omits values and rules, which may hold passwords. */
  @Override
  public String toString() {
    return "ClusterRecord[%s, %s]".formatted(database, parameters.keySet());
  }
}
