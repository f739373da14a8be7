package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a data volume that is not mounted from an empty data directory. Both look the same,
 * but a database that is copied to an unmounted volume's path lands on the root disk.
 *
 * @param directory the data directory, or the target of the link in its place; it need not exist
 * @param fstab a file in the format of fstab(5)
 */
public record DataVolume(Path directory, Mounts mounts, Path fstab) {
  private static final Logger LOG = LoggerFactory.getLogger(DataVolume.class);
  private static final PostgresFiles OWN_FILES = new PostgresFiles(() -> Account.SELF);

  public static DataVolume of(Path directory) {
    return new DataVolume(directory, Mounts.ofThisProcess(), Path.of("/etc/fstab"));
  }

  /** Says which volume is missing, if fstab puts the directory on one that is not mounted. */
  public Optional<String> missing() throws IOException {
    Path place = real(directory);
    for (String line : lines(fstab)) {
      String[] fields = line.strip().split("\\s+", -1);
      if (fields.length < 2 || fields[0].startsWith("#") || !fields[1].startsWith("/")) {
        continue;
      }
      // Links are resolved only in the mount points that contain the directory, because accessing
      // an unrelated network volume that is dead would block the caller.
      Optional<Path> volume =
          path(Mounts.unescaped(fields[1]))
              .filter(point -> place.startsWith(point) || directory.startsWith(point));
      if (volume.isPresent() && isUnmounted(volume.get())) {
        return Optional.of(refusal(volume.get(), "remove it from " + fstab));
      }
    }
    return Optional.empty();
  }

  /**
   * Like {@link #missing()}, but also reports the volume that {@link #remember} noted if it is no
   * longer mounted.
   */
  public Optional<String> missing(Path note) throws IOException {
    List<String> noted = lines(note);
    if (noted.size() == 2 && noted.getFirst().equals(directory.toString())) {
      Optional<Path> volume = path(noted.getLast());
      if (volume.isPresent() && isUnmounted(volume.get())) {
        return Optional.of(refusal(volume.get(), "delete " + note));
      }
    }
    return missing();
  }

  /**
   * Notes which volume holds the directory now. A failure is only logged, because a full disk must
   * not keep a node from starting.
   */
  public void remember(Path note) {
    try {
      OWN_FILES.writeIfDifferent(note, directory + "\n" + mounts.holding(real(directory)) + "\n");
    } catch (IOException failed) {
      LOG.warn("Cannot note the data volume in {}: {}", note, failed.getMessage());
    }
  }

  /**
   * Returns whether a volume is missing from the mount table. The root directory always counts as
   * mounted, because the table does not list it in a chroot.
   */
  private boolean isUnmounted(Path volume) throws IOException {
    return volume.getParent() != null && !mounts.isMountPoint(real(volume));
  }

  private String refusal(Path volume, String otherwise) {
    return ("the directory %s belongs on the volume %s, which is not mounted; mount it, or %s if"
            + " the volume is no longer used")
        .formatted(directory, volume, otherwise);
  }

  private static List<String> lines(Path file) throws IOException {
    return OWN_FILES.isReadable(file)
        ? new String(OWN_FILES.readBytes(file), StandardCharsets.UTF_8).lines().toList()
        : List.of();
  }

  /**
   * Parses a mount point. Returns empty for a name that this process cannot encode as a path. The
   * data directory cannot lie below such a mount point, because its own path could be encoded.
   */
  private static Optional<Path> path(String name) {
    try {
      return Optional.of(Path.of(name).normalize());
    } catch (InvalidPathException foreign) {
      return Optional.empty();
    }
  }

  /** Resolves the links in the part of a path that exists. */
  private static Path real(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : real(parent).resolve(FileAccess.name(path));
  }
}
