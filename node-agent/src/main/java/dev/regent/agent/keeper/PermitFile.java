package dev.regent.agent.keeper;

import dev.regent.agent.linux.files.Account;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * The file through which a voter shares its permit with its {@link Keeper}. Both map it into
 * memory.
 *
 * <p>It must be on a file system in memory. A write to a mapped page of a stalled disk would block
 * the guard, which then could not kill PostgreSQL at its deadline (trace T37). A reboot must also
 * remove the file, because it holds readings of the boot clock.
 */
public final class PermitFile {
  private static final String NAME = "permit";
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private PermitFile() {}

  /**
   * Returns the permit file of the database that has this run directory, and creates the file if
   * needed. If the run directory is on a disk, the file is created in {@code /dev/shm}, and the run
   * directory gets a link to it.
   *
   * @return nothing if this machine has no suitable file system
   */
  public static Optional<Path> provide(Path runDirectory) throws IOException {
    Path place = runDirectory.resolve(NAME);
    Path file = Files.isSymbolicLink(place) ? Files.readSymbolicLink(place) : place;
    if ((file.equals(place) || SHARED_MEMORY.equals(file.getParent())) && isOwn(file)) {
      return Optional.of(file);
    }
    Files.deleteIfExists(place);
    if (isInMemory(runDirectory)) {
      return Optional.of(create(runDirectory, place));
    }
    if (!Files.isWritable(SHARED_MEMORY) || !isInMemory(SHARED_MEMORY)) {
      return Optional.empty();
    }
    Path elsewhere = create(SHARED_MEMORY, SHARED_MEMORY.resolve("regent-" + UUID.randomUUID()));
    Files.createSymbolicLink(place, elsewhere);
    return Optional.of(elsewhere);
  }

  /**
   * Deletes the file in {@code /dev/shm} that {@link #provide} has made for this run directory, if
   * any.
   */
  public static void deleteFromSharedMemory(Path runDirectory) throws IOException {
    Path link = runDirectory.resolve(NAME);
    if (Files.isSymbolicLink(link)) {
      Path file = Files.readSymbolicLink(link);
      if (SHARED_MEMORY.equals(file.getParent()) && isOwn(file)) {
        Files.delete(file);
      }
    }
  }

  /** Maps a file that {@link #provide} has returned. */
  public static PermitMemory map(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      return new PermitMemory(
          channel.map(FileChannel.MapMode.READ_WRITE, 0, PermitMemory.BYTES, Arena.ofAuto()));
    }
  }

  /** Returns a value that differs between two files, even if they had the same name. */
  public static Object identity(Path file) throws IOException {
    return Files.getAttribute(file, "fileKey", LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * Returns whether this is a permit file of this process's user. After a reboot, any user could
   * have created the link's target in {@code /dev/shm}.
   */
  private static boolean isOwn(Path file) throws IOException {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)
            .equals(Account.SELF.uid())
        && Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS).equals(1)
        && Files.size(file) == PermitMemory.BYTES;
  }

  /**
   * Creates the file and fills it with zeros. That allocates its page, so an access to the mapping
   * cannot fail if the file system fills up later.
   */
  private static Path create(Path directory, Path file) throws IOException {
    Path draft = Files.createTempFile(directory, "regent-", ".new");
    Files.write(draft, new byte[PermitMemory.BYTES]);
    return Files.move(draft, file);
  }

  private static boolean isInMemory(Path directory) throws IOException {
    return Files.getFileStore(directory).type().equals("tmpfs");
  }
}
