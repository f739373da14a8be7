package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Allows one cluster at a time in a directory. The kernel releases the lock on any exit. */
public final class DirectoryLock implements AutoCloseable {
  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Acquires the lock. Its file is next to the directory, because the directory gets emptied.
   *
   * @throws CannotStart if another demo or lab holds the lock
   */
  public static DirectoryLock of(Path root) throws IOException {
    Path file = root.resolveSibling("." + root.getFileName() + ".lock");
    Files.createDirectories(file.getParent());
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = channel.tryLock();
    if (lock == null) {
      channel.close();
      throw new CannotStart(
          "another demo or lab is running in %s; stop it, or choose another directory"
              .formatted(root));
    }
    return new DirectoryLock(channel);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
