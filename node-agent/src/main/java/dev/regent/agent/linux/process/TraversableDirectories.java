package dev.regent.agent.linux.process;

import dev.regent.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/**
 * Creates directories that PostgreSQL's user can traverse to reach its own directories below them,
 * whatever the daemon's umask is. The umask still determines the read and write permissions.
 */
public final class TraversableDirectories {
  private static final Set<PosixFilePermission> THROUGH =
      EnumSet.of(
          PosixFilePermission.OWNER_EXECUTE,
          PosixFilePermission.GROUP_EXECUTE,
          PosixFilePermission.OTHERS_EXECUTE);

  private TraversableDirectories() {}

  /** Creates a directory and its missing parents. Existing directories are not changed. */
  public static void make(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      make(parent);
    }
    open(Directories.create(directory));
  }

  /**
   * Like {@link #make}, but also makes an existing directory traversable. It must be Regent's own.
   */
  public static void makeOwn(Path directory) throws IOException {
    make(directory);
    open(directory);
  }

  private static void open(Path directory) throws IOException {
    Set<PosixFilePermission> now = Files.getPosixFilePermissions(directory);
    if (now.addAll(THROUGH)) {
      Files.setPosixFilePermissions(directory, now);
    }
  }
}
