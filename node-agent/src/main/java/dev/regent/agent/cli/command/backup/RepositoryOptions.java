package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.InputFile;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The options that name a repository. Secrets are read from a file, because {@code ps} would show
 * them as arguments.
 */
public final class RepositoryOptions {
  public static final Option PLACE =
      Option.value(
          "--repository",
          "PLACE",
          "Use this directory, which all data nodes must share, or s3://BUCKET/PREFIX,"
              + " azure://CONTAINER/PREFIX, gcs://BUCKET/PREFIX or sftp://HOST/DIRECTORY.");
  public static final Option STANZA =
      Option.value(
          "--stanza",
          "NAME",
          "Use this pgBackRest stanza. The default is the name of the database cluster.");
  public static final Option FILE =
      Option.value(
          "--options-file",
          "FILE",
          "Read pgBackRest options from this file, one NAME=VALUE on each line: repo1-s3-*,"
              + " repo1-azure-*, repo1-gcs-*, repo1-sftp-*,"
              + " repo1-storage-*, repo1-cipher-*, repo1-bundle*, repo1-block, compress-type,"
              + " compress-level, process-max, buffer-size, the *-timeout options, archive-async,"
              + " backup-standby, pg2-host-port and cmd-ssh. The options repo2-* add a second"
              + " repository.");

  private RepositoryOptions() {}

  /** Reads and checks the repository that {@link #PLACE} names. */
  public static Repository read(Arguments arguments, Terminal terminal, String defaultStanza)
      throws BackupFailed {
    Optional<Path> file = arguments.value(FILE.name()).map(terminal.directory()::resolve);
    try {
      return Repository.of(
          arguments.value(PLACE.name()).orElse(""),
          arguments.value(STANZA.name()).orElse(defaultStanza),
          file.isPresent() ? InputFile.text(file.get()) : "");
    } catch (IOException unreadable) {
      throw new BackupFailed(Failure.describe(unreadable), unreadable);
    }
  }
}
