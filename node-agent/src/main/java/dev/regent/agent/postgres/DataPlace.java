package dev.regent.agent.postgres;

import dev.regent.agent.process.ProcessStat;
import dev.regent.agent.process.Processes;
import dev.regent.config.settings.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a server's data are. Nothing can be renamed to a mount point, and a copy takes the place of
 * a whole directory: so a volume of its own has the database in a directory of the database's name.
 */
public final class DataPlace {
  private DataPlace() {}

  /** One with a database right in the mount point stays there, to be warned of. */
  public static LocalPostgres of(LocalPostgres postgres) throws IOException {
    Path data = Path.of(postgres.dataDirectory());
    boolean isVolume = Places.isMountPoint(data) && Files.notExists(data.resolve("PG_VERSION"));
    return isVolume ? postgres.at(data.resolve(postgres.database().name()).toString()) : postgres;
  }

  /**
   * The postmaster that runs in a data directory which is not Regent's. Not by the number in
   * postmaster.pid, which may be that of a container.
   */
  public static Optional<Long> stranger(Path data) {
    return Files.exists(Layout.owner(data))
        ? Optional.empty()
        : Processes.roots(Processes.in(data)).stream()
            .filter(_ -> Files.exists(new Layout(data, data).postmasterPid()))
            .map(ProcessStat::pid)
            .findFirst();
  }
}
