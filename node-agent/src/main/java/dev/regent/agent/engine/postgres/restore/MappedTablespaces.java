package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.BackupTablespaces;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.restore.TablespaceMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Checks an operator's tablespace mappings against a backup and this machine. */
record MappedTablespaces(ServerContext live, PgBackRest tool) {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Returns the chosen directories by the OIDs of their tablespaces. */
  Map<String, Path> byOid(Backup backup, TablespaceMap mappings) throws JobFailed, IOException {
    Map<String, String> oids = mappings.equals(TablespaceMap.NONE) ? Map.of() : oids(backup);
    Map<String, Path> chosen = new TreeMap<>();
    for (var mapping : mappings.directories().entrySet()) {
      String oid = oids.get(mapping.getKey());
      if (oid == null) {
        String known = oids.isEmpty() ? "none" : String.join(", ", oids.keySet());
        throw RestoredCopy.failed(
            "the backup %s has no tablespace \"%s\" (it has %s); correct --tablespace-map"
                .formatted(backup.label(), mapping.getKey(), Quote.forMessage(known)));
      }
      chosen.put(oid, checked(Path.of(mapping.getValue())));
    }
    return chosen;
  }

  private Path checked(Path directory) throws JobFailed, IOException {
    if (!live.files().isDirectory(directory)) {
      throw RestoredCopy.failed(
          "%s is not a directory on %s; create it for PostgreSQL's user"
              .formatted(directory, live.settings().node()));
    }
    Path real = live.files().realPath(directory);
    if (real.toString().contains(".regent_")
        || RelocatedDirectories.isInside(live.files(), real, live.layout().place())) {
      throw RestoredCopy.failed(
          "%s lies in a directory that Regent replaces or deletes; choose one outside it"
              .formatted(directory));
    }
    return real;
  }

  private Map<String, String> oids(Backup backup) throws JobFailed, IOException {
    try {
      return BackupTablespaces.of(tool.within(LIMIT), backup);
    } catch (BackupFailed failed) {
      throw RestoredCopy.failed(failed.reason());
    }
  }
}
