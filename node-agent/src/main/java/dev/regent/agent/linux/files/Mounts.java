package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The mounted file systems.
 *
 * @param table a file in the format of proc_pid_mountinfo(5)
 */
public record Mounts(Path table) {
  private static final int MOUNT_POINT_FIELD = 4;

  public static Mounts ofThisProcess() {
    return new Mounts(Path.of("/proc/self/mountinfo"));
  }

  /** Returns whether a volume is mounted at a path, which must contain no symbolic links. */
  public boolean isMountPoint(Path realPath) throws IOException {
    return firstIn(realPath).equals(Optional.of(realPath.toString()));
  }

  /** Returns the first mount point at or below a path, which must contain no symbolic links. */
  public Optional<String> firstIn(Path realPath) throws IOException {
    return first(point -> (point + "/").startsWith(realPath + "/"));
  }

  /** Returns the first mount point below a path, which must contain no symbolic links. */
  public Optional<String> firstBelow(Path realPath) throws IOException {
    return first(point -> point.startsWith(realPath + "/"));
  }

  private Optional<String> first(Predicate<String> isWanted) throws IOException {
    if (!Files.isReadable(table)) {
      return Optional.empty();
    }
    // The names in the table need not be valid text.
    try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
      return lines
          .map(mount -> unescaped(mount.split(" ", -1)[MOUNT_POINT_FIELD]))
          .map(raw -> new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
          .filter(isWanted)
          .min(Comparator.naturalOrder());
    }
  }

  /**
   * Returns the mount point of the volume that holds a path, which must contain no symbolic links.
   */
  Path holding(Path realPath) throws IOException {
    Path at = realPath;
    while (at.getParent() != null && !isMountPoint(at)) {
      at = FileAccess.parent(at);
    }
    return at;
  }

  /**
   * Decodes the octal escapes in a mount point, as written by mangle() in the kernel's
   * fs/seq_file.c. fstab(5) uses the same escapes.
   */
  static String unescaped(String mountPoint) {
    return mountPoint
        .replace("\\040", " ")
        .replace("\\011", "\t")
        .replace("\\012", "\n")
        .replace("\\134", "\\");
  }
}
