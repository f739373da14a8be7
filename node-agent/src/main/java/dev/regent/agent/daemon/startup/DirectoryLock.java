package dev.regent.agent.daemon.startup;

import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.LockFile;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Locks a directory against a second daemon for the life of this process.
 *
 * <p>The lock file is beside the directory, so that the directory can be renamed (D1).
 */
public final class DirectoryLock implements AutoCloseable {
  private static final PostgresFiles OWN_FILES = new PostgresFiles(() -> Account.SELF);

  private final List<LockFile> locks;

  private DirectoryLock(List<LockFile> locks) {
    this.locks = locks;
  }

  /** Locks a server's data directory. @throws Refused if another daemon holds the lock */
  public static DirectoryLock of(LocalPostgres postgres) throws Refused {
    Path data = Path.of(postgres.dataDirectory());
    return new DirectoryLock(List.of(take(DataLocation.files(postgres), data, beside(data))));
  }

  /**
   * Locks a directory that belongs to the daemon.
   *
   * @throws Refused if another daemon holds the lock
   */
  public static DirectoryLock of(Path directory) throws Refused {
    return new DirectoryLock(List.of(take(OWN_FILES, directory, beside(directory))));
  }

  /**
   * Locks a directory that is never renamed. The lock file is inside the directory, because the
   * daemon may lack permission to write to the parent. If it has that permission, it also takes the
   * lock beside the directory, which other releases of Regent use.
   */
  public static DirectoryLock inside(Path directory) throws Refused {
    Path old = beside(directory);
    Path parent = Objects.requireNonNull(old.toAbsolutePath().getParent());
    boolean mayLockBeside = Files.isWritable(Files.exists(old) ? old : parent);
    List<LockFile> locks = new ArrayList<>(mayLockBeside ? of(directory).locks : List.of());
    locks.add(take(OWN_FILES, directory, directory.resolve(".regent-lock")));
    return new DirectoryLock(locks);
  }

  private static Path beside(Path directory) {
    return directory.resolveSibling("." + directory.getFileName() + ".regent-lock");
  }

  private static LockFile take(PostgresFiles files, Path directory, Path file) throws Refused {
    try {
      files.makeParents(file.toAbsolutePath());
      return LockFile.tryLock(files, file)
          .orElseThrow(() ->
              new Refused(
                  ("another Regent daemon already manages %s (lock %s): stop it first, or give"
                          + " this one another directory")
                      .formatted(directory, file)));
    } catch (IOException e) {
      throw new Refused("cannot lock " + directory + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    for (LockFile lock : locks) {
      lock.close();
    }
  }
}
