package dev.regent.agent.engine.postgres.backup;

import static dev.regent.agent.engine.postgres.backup.BackupFailed.require;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An empty stanza that proves that a node can write to a repository, and that other nodes see the
 * same storage. pgBackRest has no documented command that writes or deletes a single file.
 *
 * @param tool for a single repository
 */
public record RepositoryMarker(ServerContext server, PgBackRest tool, String name) {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  public void create() throws BackupFailed {
    run("stanza-create", "--no-online");
    require(
        isVisible(),
        "%s does not list what was just written to it; check its storage"
            .formatted(tool.repository().place()));
  }

  public boolean isVisible() throws BackupFailed {
    return tool.list(hasOwnDirectory() ? "" : "archive").contains(name);
  }

  /** Deletes the marker if it exists. */
  public void remove() throws BackupFailed, JobFailed, IOException {
    if (!isVisible()) {
      return;
    }
    Optional<Path> directory = tool.repository().directory();
    if (directory.isPresent()) {
      // pgBackRest would leave empty directories. They may be inside the server's container.
      server
          .helpers()
          .runBeside(
              Tool.other("rm"),
              List.of("rm", "-r", directory.get().resolve(name).toString()),
              "",
              LIMIT);
    } else {
      run("stop");
      run("stanza-delete", "--force");
    }
  }

  /**
   * Nodes of Regent 0.3.0 look for the name at the top of the repository. On an SFTP server, which
   * they cannot use, such a directory could not be deleted again.
   */
  private boolean hasOwnDirectory() {
    return tool.repository().storage() != Storage.SFTP;
  }

  private void run(String... arguments) throws BackupFailed {
    Repository real = tool.repository();
    String place = hasOwnDirectory() ? real.place() + "/" + name : real.place();
    PgBackRest marker =
        PgBackRest.beside(
                server.settings(), new Repository(real.id(), place, name, real.options()), "marker")
            .within(LIMIT);
    try {
      marker.text(marker.command(arguments));
    } finally {
      marker.discard();
    }
  }
}
