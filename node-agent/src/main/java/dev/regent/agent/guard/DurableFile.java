package dev.regent.agent.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * Replaces one of the daemon's own files so that a crash leaves either the old or the new content.
 */
public final class DurableFile {
  public static final String SECRET = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private DurableFile() {}

  /** The new content is never readable with wider permissions than these, whatever the umask. */
  public static void write(Path file, String text, String permissions) throws IOException {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path draft = Files.createTempFile(directory, ".draft", "");
    try {
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
      Files.writeString(draft, text, StandardOpenOption.SYNC);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      GuardFiles.syncDirectory(directory);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
