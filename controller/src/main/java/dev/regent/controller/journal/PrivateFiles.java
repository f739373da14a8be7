package dev.regent.controller.journal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Gives mode 0600, whatever the umask, to the daemon's files that may hold a secret. Restricting
 * their directories instead is not possible, because PostgreSQL's user has to traverse them.
 */
public final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private PrivateFiles() {}

  /**
   * Creates the file with mode 0600 from the start, so that no other user can open it at any time.
   * If the file exists already, it is {@linkplain #restrict restricted} instead.
   */
  public static Path create(Path file) throws IOException {
    try {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } catch (FileAlreadyExistsException _) {
      restrict(file);
    }
    return file;
  }

  /**
   * Removes all access by other users from the file, if it exists. An older release may have
   * created it with wider permissions.
   */
  public static void restrict(Path file) throws IOException {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
      if (permissions.retainAll(OWNER_ONLY)) {
        Files.setPosixFilePermissions(file, permissions);
      }
    } catch (NoSuchFileException _) {
      // There is nothing to protect.
    }
  }
}
