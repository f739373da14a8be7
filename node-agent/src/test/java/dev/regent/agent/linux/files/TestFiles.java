package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** File operations of the test itself, which may do more than PostgreSQL's user. */
public final class TestFiles {
  public static final PostgresFiles OWN = new PostgresFiles(() -> Account.SELF);

  private TestFiles() {}

  /** Makes a directory for the user postgres, as an administrator would. */
  public static Path makeDirectory(Path directory) throws IOException {
    OWN.makeParents(directory);
    return give(chmod(Files.createDirectories(directory), "rwx------"));
  }

  /** Makes the user postgres the owner. */
  public static Path give(Path path) throws IOException {
    return Files.setAttribute(path, "unix:uid", Account.named("postgres").uid());
  }

  /** Allocates native memory on a thread that acts as the user postgres, and returns its size. */
  public static int allocateAsPostgres(int bytes) throws IOException {
    return AccountThreads.run(
        Account.named("postgres"), () -> ByteBuffer.allocateDirect(bytes).capacity());
  }

  public static Path chmod(Path path, String mode) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  public static void deleteTree(Path root) throws IOException {
    OWN.deleteTree(root);
  }
}
