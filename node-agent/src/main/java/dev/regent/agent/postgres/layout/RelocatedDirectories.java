package dev.regent.agent.postgres.layout;

import dev.regent.agent.os.Mounts;
import dev.regent.agent.os.PostgresFiles;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Path;

/** Where directories lie that people moved to another volume, by a link or by a mount. */
public final class RelocatedDirectories {

  private static final int MOST_LINKS = 40;

  private RelocatedDirectories() {}

  /** Where a path leads when it is a link; that need not exist. */
  public static Path end(PostgresFiles files, Path path) throws IOException {
    Path end = path;
    for (int links = 0; files.isSymbolicLink(end); links++) {
      if (links == MOST_LINKS) {
        throw new FileSystemLoopException(path.toString());
      }
      end = real(files, end.resolveSibling(files.readLink(end)));
    }
    return end;
  }

  /** Nothing can be renamed to or from a mount point. */
  public static boolean isMountPoint(PostgresFiles files, Path directory) throws IOException {
    return files.isDirectory(directory)
        && Mounts.ofThisProcess().isMountPoint(files.realPath(directory));
  }

  /** The directory, on the same volume, in which another one takes the place of {@code path}. */
  public static Path around(PostgresFiles files, Path path) throws IOException {
    Path end = end(files, path);
    return isMountPoint(files, end) ? end : end.resolveSibling(".").normalize();
  }

  /** Without links in its parents, where they are there. */
  private static Path real(PostgresFiles files, Path path) throws IOException {
    Path parent = path.getParent();
    return parent != null && files.isDirectory(parent)
        ? files.realPath(parent).resolve(path.getFileName())
        : path;
  }
}
