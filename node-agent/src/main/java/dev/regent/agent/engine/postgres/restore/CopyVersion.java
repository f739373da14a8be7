package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Binaries;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ProgramVersion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets a {@link RestoredCopy} of a backup from before a major upgrade run with the binaries of its
 * own version.
 */
record CopyVersion(ServerContext live, ServerContext copy) {
  /** Gives the copy the binaries of a major version, or fails. */
  void use(int major) throws JobFailed, IOException {
    Binaries binaries = copy.settings().binaries();
    binaries.use(live.settings().binDirectory());
    int present = ProgramVersion.majorOf(copy);
    if (present == major) {
      return;
    }
    String problem =
        "the backups are of PostgreSQL %d, but this node has %d".formatted(major, present);
    // Without a live database, the copy becomes the first data directory of a new cluster, so it
    // must run with the configured binaries.
    if (systemId(live).isEmpty()) {
      throw RestoredCopy.failed(problem + "; give regent setup that version with --bin-directory");
    }
    for (Path directory : places(present, major)) {
      binaries.use(directory);
      if (live.files().exists(directory.resolve("postgres"))
          && ProgramVersion.majorOf(copy) == major) {
        return;
      }
    }
    throw RestoredCopy.failed(
        problem
            + "; install the packages of PostgreSQL %d and its extensions again".formatted(major));
  }

  private List<Path> places(int present, int major) throws IOException {
    String beside =
        live.settings()
            .binDirectory()
            .toString()
            .replaceFirst("(?<!\\d)" + present + "/bin$", major + "/bin");
    return Stream.concat(
            Stream.concat(
                Binaries.remembered(live.layout()).stream(),
                live.settings().binaries().configured().stream()),
            Stream.of(
                    beside, "/usr/lib/postgresql/" + major + "/bin", "/usr/pgsql-" + major + "/bin")
                .map(Path::of))
        .toList();
  }

  /**
   * Fails if the copy's system identifier differs from the live server's, because Regent never
   * promotes a data directory with another identifier (D2).
   */
  void requireSameSystem() throws JobFailed, IOException {
    if (systemId(live).isPresent() && !systemId(live).equals(systemId(copy))) {
      throw RestoredCopy.failed(
          "a copy from the other side of a major upgrade cannot replace the live database; restore"
              + " it again and copy the rows out of it, or use regent setup --from-backup --to");
    }
  }

  private static Optional<SystemId> systemId(ServerContext server) throws IOException {
    return ControlFile.systemIdOf(server.files(), server.layout().data());
  }
}
