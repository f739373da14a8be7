package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.linux.process.Failure;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps the backup repository's address and secrets in a data node's state directory, readable only
 * by the daemon. A new repository is first staged, and has no effect until the ledger names its ID.
 * This class is thread-safe.
 */
public final class RepositoryStore {
  private final Path current;
  private final Path staged;

  /** Uses the state directory of one database cluster. */
  public RepositoryStore(Path directory) {
    this.current = directory.resolve("repository");
    this.staged = directory.resolve("repository.staged");
  }

  /** The repository that was last in force on this node. */
  public Optional<Repository> current() throws BackupFailed {
    return read(current);
  }

  public Optional<Repository> staged() throws BackupFailed {
    return read(staged);
  }

  public void stage(Repository repository) throws BackupFailed {
    write(staged, repository);
  }

  /** Deletes the staged repository if it has this ID. */
  public synchronized void unstage(String id) throws BackupFailed {
    try {
      if (staged().filter(repository -> repository.id().equals(id)).isPresent()) {
        Files.delete(staged);
      }
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }

  /**
   * Makes a repository current. The previous one is kept in a separate file, because its keys are
   * needed to read its backups.
   */
  public synchronized void makeCurrent(Repository next) throws BackupFailed {
    Optional<Repository> before = current().filter(one -> !one.equals(next));
    if (before.isPresent()) {
      write(current.resolveSibling("repository." + before.get().id()), before.get());
    }
    write(current, next);
    unstage(next.id());
  }

  private static Optional<Repository> read(Path file) throws BackupFailed {
    try {
      return Optional.of(Repository.fromStored(Files.readString(file)));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (BackupFailed damaged) {
      throw new BackupFailed(
          "%s is damaged; move it away, and the node fetches it from another".formatted(file),
          damaged);
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }

  private synchronized void write(Path file, Repository repository) throws BackupFailed {
    try {
      AtomicFile.secret(file).write(repository.stored(), Durability.DURABLE);
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }
}
