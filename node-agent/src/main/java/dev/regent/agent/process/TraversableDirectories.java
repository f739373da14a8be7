package dev.regent.agent.process;

import dev.regent.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/**
 * Directories that PostgreSQL's user gets through to its own, whatever umask the daemon was started
 * with. Who may list or change them is left to the umask.
 */
public final class TraversableDirectories {
  private static final Set<PosixFilePermission> THROUGH =
      EnumSet.of(
          PosixFilePermission.OWNER_EXECUTE,
          PosixFilePermission.GROUP_EXECUTE,
          PosixFilePermission.OTHERS_EXECUTE);

  private TraversableDirectories() {}

  /** Makes the directory and those above it where they are missing. The others stay as they are. */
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

  /** The same for a directory of Regent's own: it is opened also when it was there. */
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
