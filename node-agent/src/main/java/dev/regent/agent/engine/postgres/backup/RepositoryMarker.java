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
 * same storage. A stanza is used because pgBackRest has no documented command that writes or
 * deletes a single file.
 *
 * @param tool must be configured for a single repository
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
      // Use rm, because pgBackRest would leave empty directories behind. The directory may exist
      // only inside the server's container, so it is not deleted from Java: helper processes run
      // inside that container.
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
   * Returns whether the marker has its own directory at the top of the repository, where nodes of
   * Regent 0.3.0 look for it. SFTP is the exception: such a directory could not be deleted there,
   * and that release does not support SFTP.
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
