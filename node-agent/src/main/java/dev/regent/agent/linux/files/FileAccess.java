package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides with whose IDs a file operation runs. That is normally PostgreSQL's user.
 *
 * <p>The data directory often lies in a directory that root owns, and Regent keeps other
 * directories and small files beside it. These <em>siblings</em> are named after it, such as {@code
 * data.regent_restore} beside {@code data}. Root therefore creates, renames and removes a directory
 * <em>entry</em> when both of these hold:
 *
 * <ol>
 *   <li>PostgreSQL's user was refused, and cannot change the containing directory. That directory
 *       is held open, so it cannot be swapped after the check.
 *   <li>The entry is a path from Regent's configuration, a directory that the user owns already, or
 *       a sibling of one of these.
 * </ol>
 *
 * <p>Root never follows such an entry if it is a link, and never reads or writes its content. Root
 * may also open a path for the user if that user may not traverse the directories above it; see
 * {@link #entrance}.
 *
 * @param configured the paths from Regent's configuration
 */
record FileAccess(Account account, List<Path> configured) {
  /**
   * An operation on a file. The path that it receives may be another route, through an open file
   * descriptor, to the file that the caller named.
   */
  interface Operation<T> {
    T on(Path path) throws IOException;
  }

  /** Runs the operation as PostgreSQL's user. */
  <T> T asUser(Path path, Operation<T> operation) throws IOException {
    return asUser(path, operation, true);
  }

  private <T> T asUser(Path path, Operation<T> operation, boolean onContent) throws IOException {
    try {
      return AccountThreads.run(account, () -> operation.on(path));
    } catch (AccessDeniedException denied) {
      Path entrance = entrance(path, onContent).orElseThrow(() -> denied);
      try (OpenFile open = new OpenFile(entrance, SystemCalls.O_PATH)) {
        Path reached =
            onContent && configured.contains(entrance) && entrance.equals(path)
                ? open.path()
                : open.path().resolve(".").resolve(entrance.relativize(path));
        return AccountThreads.run(account, () -> operation.on(reached));
      }
    }
  }

  /**
   * Returns the file or directory that root may open for the user if that user may not traverse the
   * directories above it. It is either the configured log file, or the parent of a configured path.
   * (If PostgreSQL runs in a container, that parent is mounted into the container, so the user need
   * not be able to reach it on the host.)
   *
   * <p>A file or directory qualifies only if the user cannot make its path lead elsewhere. The
   * operation then continues from the open descriptor with the user's IDs, so the kernel checks the
   * user's permissions on the rest of the path.
   */
  private Optional<Path> entrance(Path path, boolean onContent) throws IOException {
    for (Path place : account.isSelf() ? List.<Path>of() : configured) {
      boolean isLog =
          onContent && path.equals(place) && Files.isRegularFile(place, LinkOption.NOFOLLOW_LINKS);
      Path entrance = isLog ? place : parent(place);
      if (path.startsWith(entrance)
          && Files.exists(entrance)
          && PathControl.of(entrance).isFixedFor(account)) {
        return Optional.of(entrance);
      }
    }
    return Optional.empty();
  }

  /**
   * Runs an operation on a directory entry as PostgreSQL's user. If that is refused, root runs it
   * under the two conditions in the class comment.
   */
  <T> T onEntry(Path entry, Operation<T> asUser, Operation<T> asRoot) throws IOException {
    try {
      return asUser(entry, asUser, false);
    } catch (AccessDeniedException denied) {
      if (account.isSelf()) {
        throw denied;
      }
      try (OpenFile directory = new OpenFile(parent(entry), SystemCalls.O_PATH)) {
        if (PathControl.Step.of(directory.path(), false).isChangeableBy(account)
            || !(isConfigured(entry, directory) || isBesideOwned(entry, directory))) {
          throw explained(entry, denied);
        }
        return asRoot.on(directory.path().resolve(name(entry)));
      }
    }
  }

  /**
   * Returns whether the entry is a configured path, a sibling named after one, or a directory on
   * the way to one. Its parent must not have been reached through a link that the user controls.
   */
  private boolean isConfigured(Path entry, OpenFile directory) throws IOException {

    return configured.stream()
            .anyMatch(path -> path.startsWith(entry) || base(path).equals(base(entry)))
        && (Files.readSymbolicLink(directory.path()).equals(parent(entry))
            || isFixed(parent(entry), directory));
  }

  private static Path base(Path entry) {
    return entry.resolveSibling(baseName(entry));
  }

  private boolean isFixed(Path path, OpenFile directory) throws IOException {
    return PathControl.of(path).isFixedFor(account) && Files.isSameFile(path, directory.path());
  }

  /**
   * Returns whether the entry is a directory that the user owns, or is named after such a directory
   * beside it. That covers tablespaces, and the target of a link in place of the data directory or
   * of pg_wal.
   */
  private boolean isBesideOwned(Path entry, OpenFile directory) throws IOException {
    String base = baseName(entry);
    try (Stream<Path> entries = Files.list(directory.path())) {
      for (Path other : entries.filter(one -> baseName(one).equals(base)).toList()) {
        if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
            && PathControl.Step.of(other, false).owner() == account.uid()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the name from which a sibling's name is derived, such as {@code data} for {@code
   * data.regent_restore}. For an entry that is not one of Regent's siblings, returns the entry's
   * own name.
   */
  static String baseName(Path entry) {
    return name(entry)
        .replaceFirst("^\\.(.+)\\.regent-lock$", "$1")
        .replaceFirst("(?<=.)\\.(regent_[\\w.]+|guard\\.lock)$", "");
  }

  /**
   * Returns an exception that names the user who was refused. The operator of a daemon that runs as
   * root would not expect a permission error.
   */
  AccessDeniedException explained(Path path, AccessDeniedException denied) {
    AccessDeniedException explained =
        new AccessDeniedException(
            path.toString(),
            null,
            ("permission denied for PostgreSQL's user (ID %s), as which Regent works here; give"
                    + " that user access to this path and the directories above it")
                .formatted(Integer.toUnsignedString(account.uid())));
    explained.initCause(denied);
    return explained;
  }

  static Path parent(Path path) {
    Path parent = path.getParent();
    return parent == null ? Path.of("/") : parent;
  }

  static String name(Path path) {
    return String.valueOf(path.getFileName());
  }
}
