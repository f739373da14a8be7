package dev.regent.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** Durable changes to directories. A name is on disk only after its directory has been synced. */
public final class Directories {
  private Directories() {}

  /** Creates the directory and those above it where they are missing, with the umask's mode. */
  public static Path create(Path directory) throws IOException {
    return createMissing(directory);
  }

  /** Creates the directory and those above it where they are missing, with mode 0700. */
  public static Path createPrivate(Path directory) throws IOException {
    return createMissing(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private static Path createMissing(Path directory, FileAttribute<?>... mode) throws IOException {
    if (!Files.isDirectory(directory)) {
      createMissing(parentOf(directory), mode);
      try {
        Files.createDirectory(directory, mode);
      } catch (FileAlreadyExistsException meanwhile) {
        if (!Files.isDirectory(directory)) {
          throw meanwhile;
        }
      }
      sync(directory);
      syncParentOf(directory);
    }
    return directory;
  }

  /** Renames a file within its directory, atomically and durably. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    syncParentOf(to);
  }

  /** Makes the creation, renaming or removal of this file or directory durable. */
  public static void syncParentOf(Path entry) throws IOException {
    sync(parentOf(entry));
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  static Path parentOf(Path entry) {
    return Objects.requireNonNull(entry.toAbsolutePath().getParent());
  }
}
