package dev.regent.agent.engine.postgres.backup;

import static dev.regent.agent.engine.postgres.backup.BackupFailed.require;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the standby whose files a backup reads. pgBackRest reaches it from the primary by SSH.
 */
public record BackupStandby(ServerContext server, Repository repository) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupStandby.class);

  /**
   * Selects the paths of a standby that is streaming without a delay. A delayed standby is
   * unsuitable, because a backup waits until the standby has replayed the backup's start.
   */
  private static final String DIRECTORIES =
      "SELECT current_setting('data_directory'), current_setting('hba_file')"
          + " FROM pg_stat_wal_receiver WHERE status = 'streaming'"
          + " AND current_setting('recovery_min_apply_delay') = '0'";

  /**
   * Returns the options that make a backup read from a standby, or an empty list if it should read
   * from the primary.
   */
  public List<String> options() throws BackupFailed, IOException {
    String wanted = repository.options().getOrDefault("backup-standby", "n");
    if (wanted.equals("n")) {
      return List.of();
    }
    for (PostgresSettings.Peer peer : server.peers().now()) {
      try (SqlSession session = server.sessions().on(peer.endpoint())) {
        List<List<String>> rows = session.rows(DIRECTORIES);
        if (!rows.isEmpty()) {
          LOG.info("The backup reads the files of the standby {}", peer.node());
          return optionsFor(
              peer.endpoint(), rows.getFirst().getFirst(), Path.of(rows.getFirst().getLast()));
        }
      } catch (JobFailed away) {
        LOG.info("{} cannot be used for the backup: {}", peer.node(), away.getMessage());
      }
    }
    require(
        wanted.equals("prefer"),
        "no standby is streaming without a delay; start one, or set backup-standby=prefer");
    LOG.info(
        "The backup reads the primary's files, because no standby is streaming without a delay");
    return List.of();
  }

  /**
   * Returns pgBackRest's options for reaching this standby. Its password file and pgBackRest
   * configuration are in its run directory, which is the directory of {@code hba}.
   */
  private List<String> optionsFor(Endpoint standby, String data, Path hba) throws IOException {
    List<String> remote = new ArrayList<>(List.of("env"));
    Path passfile = hba.resolveSibling(server.layout().passfile().getFileName());
    Map<String, String> login = PgBackRestProcess.login(server.settings());
    login.putAll(Map.of("PGHOST", standby.host(), "PGPASSFILE", passfile.toString()));
    login.forEach((name, value) -> remote.add(name + "=" + value));
    remote.addAll(List.of("nice", PgBackRest.PROGRAM));
    List<String> options =
        new ArrayList<>(
            List.of(
                "--backup-standby",
                "--pg2-host=" + standby.host(),
                "--pg2-host-user=" + server.helpers().userName(),
                "--pg2-host-cmd=" + ShellCommands.quoted(remote),
                "--pg2-host-config=" + plain(hba.resolveSibling("pgbackrest.conf").toString()),
                "--pg2-path=" + plain(data),
                "--pg2-database=" + server.sessions().maintenanceDatabase(),
                "--pg2-port=" + standby.port(),
                "--pg2-user=" + RolePasswords.SUPERUSER_ROLE));
    Optional.ofNullable(repository.options().get("pg2-host-port"))
        .ifPresent(port -> options.add("--pg2-host-port=" + port));
    return options;
  }

  /**
   * Returns the path, or fails if it has characters that are special to a shell. pgBackRest passes
   * paths to the standby's shell, and quotes only their spaces.
   */
  private static String plain(String path) throws IOException {
    if (!path.matches("[\\p{L}\\w /.@%+=,:-]+")) {
      throw new IOException(
          "the standby's path %s cannot be passed through SSH; set backup-standby=n"
              .formatted(path));
    }
    return path;
  }
}
