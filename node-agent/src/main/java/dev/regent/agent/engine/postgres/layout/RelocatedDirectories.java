package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.Mounts;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Resolves directories that the operator has moved to another volume with a link or a mount. */
public final class RelocatedDirectories {

  private static final int MOST_LINKS = 40;

  private RelocatedDirectories() {}

  /** Follows a chain of symbolic links to its final target, which need not exist. */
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

  /** Returns whether a directory is a mount point, which can be neither renamed nor replaced. */
  public static boolean isMountPoint(PostgresFiles files, Path directory) throws IOException {
    return files.isDirectory(directory)
        && Mounts.ofThisProcess().isMountPoint(files.realPath(directory));
  }

  /** Returns a mount point that is this directory or lies in it. */
  public static Optional<String> mountIn(PostgresFiles files, Path directory) throws IOException {
    return files.isDirectory(directory)
        ? Mounts.ofThisProcess().firstIn(files.realPath(directory))
        : Optional.empty();
  }

  /** Returns a mount point that lies in this directory. */
  public static Optional<String> mountBelow(PostgresFiles files, Path directory)
      throws IOException {
    return files.isDirectory(directory)
        ? Mounts.ofThisProcess().firstBelow(files.realPath(directory))
        : Optional.empty();
  }

  /** Returns whether a path lies in a directory. Neither has to exist. */
  public static boolean isInside(PostgresFiles files, Path path, Path directory)
      throws IOException {
    return path.startsWith(directory) || real(files, path).startsWith(real(files, directory));
  }

  /**
   * Returns the directory in which a replacement for {@code path} is created, so that it is on the
   * same volume: the parent directory, or the path itself if it is a mount point.
   */
  private static Path around(PostgresFiles files, Path path) throws IOException {
    Path end = end(files, path);
    return isMountPoint(files, end) ? end : end.resolveSibling(".").normalize();
  }

  /**
   * Returns the path after which a replacement for a link's target is named: the target itself,
   * without any {@code .regent_} suffix. If the target is a mount point, the returned path lies
   * inside the target, so that the replacement is on the same volume.
   */
  public static Path origin(PostgresFiles files, Path link) throws IOException {
    String name = String.valueOf(end(files, link).getFileName());
    return around(files, link).resolve(name.replaceFirst("\\.regent_\\w+$", ""));
  }

  /** Returns the option with which pg_basebackup writes a tablespace to another location. */
  public static String mappingOption(Path from, Path to) {
    return "--tablespace-mapping=%s=%s"
        .formatted(from.toString().replace("=", "\\="), to.toString().replace("=", "\\="));
  }

  /** Returns the links of a data directory to its tablespaces and its WAL. */
  public static List<Path> linksIn(PostgresFiles files, Path data) throws IOException {
    List<Path> entries = new ArrayList<>(List.of(data.resolve("pg_wal")));
    if (files.isDirectory(data.resolve("pg_tblspc"))) {
      entries.addAll(files.list(data.resolve("pg_tblspc")));
    }
    List<Path> links = new ArrayList<>();
    for (Path entry : entries) {
      if (files.isSymbolicLink(entry)) {
        links.add(entry);
      }
    }
    return links;
  }

  /** Returns the final targets of the links from {@link #linksIn}. */
  public static List<Path> targetsOf(PostgresFiles files, Path data) throws IOException {
    List<Path> targets = new ArrayList<>();
    for (Path link : linksIn(files, data)) {
      targets.add(end(files, link));
    }
    return targets;
  }

  /** Resolves the links in a path's parent directory, if that directory exists. */
  private static Path real(PostgresFiles files, Path path) throws IOException {
    Path parent = path.getParent();
    return parent != null && files.isDirectory(parent)
        ? files.realPath(parent).resolve(path.getFileName())
        : path;
  }
}
