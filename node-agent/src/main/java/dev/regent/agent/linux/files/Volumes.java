package dev.regent.agent.linux.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The volumes that a server's files lie on, or will lie on. Only their sizes are read. */
public final class Volumes {
  private Volumes() {}

  /**
   * The amount of data that is going to be written to one volume.
   *
   * @param place a directory on that volume
   */
  public record Need(Path place, long bytes, long usable) {
    private Need and(Need other) {
      return new Need(place, bytes + other.bytes, usable);
    }

    boolean isUnmet() {
      return bytes > usable;
    }
  }

  /**
   * Returns an existing file on the volume of a path, which itself need not exist yet. The file
   * reports the volume's sizes, or zero if the system does not provide them. {@link
   * Files#getFileStore} would fail if the root directory is not a mount point, as after chroot(2).
   */
  public static File of(Path path) {
    return existing(path).toFile();
  }

  /**
   * Returns the first volume with less free space than the directories on it need together. Use
   * this for a server's own files. For additional data, such as a restored backup beside the
   * server, use {@link Room#lacking}, which also requires a margin of free space.
   */
  public static Optional<Need> tooSmall(Map<Path, Long> bytesByDirectory) throws IOException {
    return needs(bytesByDirectory).stream().filter(Need::isUnmet).findFirst();
  }

  static List<Need> needs(Map<Path, Long> bytesByDirectory) throws IOException {
    Map<Object, Need> volumes = new LinkedHashMap<>();
    for (Map.Entry<Path, Long> entry : bytesByDirectory.entrySet()) {
      Path place = existing(entry.getKey());
      if (of(place).getTotalSpace() > 0) {
        Need need = new Need(place, entry.getValue(), of(place).getUsableSpace());
        volumes.merge(Files.getAttribute(place, "unix:dev"), need, Need::and);
      }
    }
    return List.copyOf(volumes.values());
  }

  /** Returns how much can be written at a path before only the reserve is free. */
  public static long room(Path path, long reserve) {
    File volume = of(path);
    return volume.getTotalSpace() > 0
        ? Math.max(0, volume.getUsableSpace() - reserve)
        : Long.MAX_VALUE;
  }

  /** Returns the error for a file that is larger than its {@link #room}. */
  public static IOException full(Path file, long reserve) {
    return new IOException(
        "writing %s would leave less than %d MB free on its volume; free some space, and try again"
            .formatted(file, reserve >> 20));
  }

  /** The path itself, or the nearest directory above it that exists. */
  public static Path existing(Path path) {
    Path existing = path;
    while (!Files.exists(existing)) {
      Path parent = existing.getParent();
      existing = parent == null ? Path.of("/") : parent;
    }
    return existing;
  }

  /** Returns the type of a volume's file system, such as ext4, if the mount table has it. */
  public static Optional<String> type(Path path) {
    try {
      return Optional.of(Files.getFileStore(existing(path)).type());
    } catch (IOException notListed) {
      return Optional.empty();
    }
  }
}
