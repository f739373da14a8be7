package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.DataVolume;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Locates a server's data. Regent replaces a data directory by renaming a new copy, such as a base
 * backup, into its place, which is impossible for a mount point. On a dedicated volume, the data
 * therefore lives in a subdirectory that is named after the database cluster.
 */
public final class DataLocation {
  private DataLocation() {}

  /** Returns the accessor for a server's data directory and the files beside it. */
  public static PostgresFiles files(LocalPostgres postgres) {
    return new PostgresFiles(() -> account(postgres), Path.of(postgres.dataDirectory()));
  }

  /** The user that runs a server. */
  public static Account account(LocalPostgres postgres) throws IOException {
    return PostgresSettings.account(postgres.osUser(), postgres.container().isPresent());
  }

  /** The volume of a server's data directory. */
  public static DataVolume volume(LocalPostgres postgres) throws IOException {
    return DataVolume.of(
        RelocatedDirectories.end(files(postgres), Path.of(postgres.dataDirectory())));
  }

  /**
   * Says which volume is not mounted, if that is why the data directory, a tablespace or the WAL
   * directory is missing.
   *
   * @param note the file that records which volume last held the data directory
   */
  public static Optional<String> missingVolume(LocalPostgres postgres, Path note)
      throws IOException {
    Path data = Path.of(of(postgres).dataDirectory());
    PostgresFiles files = files(postgres);
    if (!files.exists(data.resolve("PG_VERSION"))) {
      return volume(postgres).missing(note);
    }
    for (Path target : RelocatedDirectories.targetsOf(files, data)) {
      Optional<String> missing = DataVolume.of(target).missing();
      if (missing.isPresent() && files.sizeOfTree(target) == 0) {
        return missing;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the settings with the effective data directory, which is a subdirectory if the
   * configured one is a mount point. If the mount point itself already holds a data directory, the
   * data stays there, and Regent warns about it.
   */
  public static LocalPostgres of(LocalPostgres postgres) throws IOException {
    Path data = Path.of(postgres.dataDirectory());
    PostgresFiles files = files(postgres);
    boolean isVolume =
        RelocatedDirectories.isMountPoint(files, data)
            && files.notExists(data.resolve("PG_VERSION"));
    return isVolume ? postgres.at(data.resolve(postgres.database().name()).toString()) : postgres;
  }

  /**
   * Returns the postmaster of a data directory that Regent does not own. It is found by a process
   * scan, because the PID in postmaster.pid may belong to a container's namespace.
   */
  public static Optional<Long> stranger(LocalPostgres postgres) {
    Path data = Path.of(postgres.dataDirectory());
    PostgresFiles files = files(postgres);
    return files.exists(Layout.owner(data))
        ? Optional.empty()
        : Processes.roots(Processes.in(data)).stream()
            .filter(_ -> !files.notExists(Layout.postmasterPid(data)))
            .map(ProcessStat::pid)
            .findFirst();
  }
}
