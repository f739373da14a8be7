package dev.regent.agent.daemon.startup;

import dev.regent.agent.os.Account;
import dev.regent.agent.os.LockFile;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.layout.DataLocation;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps a second daemon away from a directory for as long as this process lives.
 *
 * <p>The file lies beside the directory, so that the directory itself may be renamed (D1).
 */
public final class DirectoryLock implements AutoCloseable {
  private static final PostgresFiles OWN_FILES = new PostgresFiles(() -> Account.SELF);

  private final List<LockFile> locks;

  private DirectoryLock(List<LockFile> locks) {
    this.locks = locks;
  }

  /**
   * Takes the lock of a server's data directory.
   *
   * @throws Refused when another daemon has it
   */
  public static DirectoryLock of(LocalPostgres postgres) throws Refused {
    Path data = Path.of(postgres.dataDirectory());
    return new DirectoryLock(List.of(take(DataLocation.files(postgres), data, beside(data))));
  }

  /**
   * Takes the lock of a directory that belongs to the daemon.
   *
   * @throws Refused when another daemon has it
   */
  public static DirectoryLock of(Path directory) throws Refused {
    return new DirectoryLock(List.of(take(OWN_FILES, directory, beside(directory))));
  }

  /**
   * The same for a directory that is never renamed: its lock is inside, since who may write there
   * need not be allowed to write beside it. Where that is allowed the one beside it, which other
   * releases take, is taken too.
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
