package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.parameters.RemovedSettings;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the directories that PostgreSQL needs but does not create itself. They are usually below
 * /run, which a reboot empties. Without Regent, Debian's pg_ctlcluster would create them again.
 * Like that program, this class also removes the lock files that a power loss has left without
 * content.
 */
record VolatileDirectories(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(VolatileDirectories.class);

  private static final String SOCKETS = "unix_socket_directories";
  private static final String STATISTICS = "stats_temp_directory";
  private static final String DEFAULT_STATISTICS = "pg_stat_tmp";

  /**
   * Creates the directories that are missing, and returns the settings that this start must
   * override. The configuration files must have been written.
   */
  Map<String, String> create() throws JobFailed, IOException {
    int port = server.settings().endpoint().port();
    removeIfStale(server.layout().postmasterPid());
    removeIfStale(server.layout().socketLock(port));
    if (server.settings().container().isPresent()) {
      // The configured paths are inside the container, so nothing is created on the host.
      return Map.of();
    }
    for (String entry :
        server.settings().extraSettings().getOrDefault(SOCKETS, "").split(",", -1)) {
      if (entry.strip().startsWith("/")) {
        Path directory = Path.of(entry.strip()).normalize();
        createForSockets(directory);
        removeIfStale(directory.resolve(server.layout().socketLock(port).getFileName()));
      }
    }
    boolean keepsStatistics = !RemovedSettings.isGone(STATISTICS, Versions.of(server.layout()));
    return keepsStatistics ? createForStatistics(server.startValue(STATISTICS)) : Map.of();
  }

  /**
   * Removes a lock file that is empty or begins with a zero byte, which PostgreSQL refuses to
   * replace. No postmaster is about to fill it, because no process of the data directory is left.
   * The negative PID of a run in single-user mode (M15) is stale for the same reason, and would
   * block the start if another process had that number after a reboot.
   */
  private void removeIfStale(Path lock) throws IOException {
    if (server.files().isRegularFile(lock)
        && (server.files().size(lock) == 0
            || "\0-".indexOf(server.files().readAt(lock, 0, 1).get(0)) >= 0)) {
      LOG.warn("Removed the stale lock file {}", lock);
      server.files().delete(lock);
    }
  }

  /**
   * Creates a socket directory. The path comes from the node's configuration and is trusted, so
   * root may create it in a directory that root owns.
   */
  private void createForSockets(Path directory) throws IOException {
    if (server.files().notExists(directory)) {
      PostgresFiles files = new PostgresFiles(server.files()::account, directory);
      files.makeDirectory(directory);
      new FileTrees(files).ensureDirectory(directory, "rwxr-xr-x");
    }
  }

  /**
   * Creates {@code stats_temp_directory}, or returns an override with the default if that fails. It
   * is created as PostgreSQL's user and never as root, because that user can choose the path.
   */
  private Map<String, String> createForStatistics(String value) {
    try {
      Path directory = server.layout().data().resolve(value);
      if (!server.files().isDirectory(directory)) {
        new FileTrees(server.files()).ensureDirectory(directory, "rwx------");
      }
      return Map.of();
    } catch (IOException | InvalidPathException failed) {
      LOG.warn(
          "PostgreSQL uses {} until its next start, because its {} cannot be created: {}",
          DEFAULT_STATISTICS,
          STATISTICS,
          Failure.describe(failed));
      return Map.of(STATISTICS, DEFAULT_STATISTICS);
    }
  }
}
