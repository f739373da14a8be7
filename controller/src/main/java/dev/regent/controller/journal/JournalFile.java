package dev.regent.controller.journal;

import dev.regent.config.load.TextFile;
import dev.regent.files.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/** The journal's file, which this process claims by locking a second file beside it. */
final class JournalFile {
  private static final String MAGIC = "SQLite format 3\0";

  private final Path path;
  private final FileChannel claim;

  private JournalFile(Path path, FileChannel claim) {
    this.path = path;
    this.claim = claim;
  }

  /**
   * Creates the missing directories and takes the lock.
   *
   * @throws JournalRefused if this or another process already holds the lock, or the file cannot be
   *     accessed
   */
  static JournalFile claim(Path given) {
    Path path = given.toAbsolutePath().normalize();
    try {
      Directories.createPrivate(Objects.requireNonNull(path.toAbsolutePath().getParent()));
      return new JournalFile(path, lock(path));
    } catch (IOException e) {
      throw new JournalRefused(
          "The journal %s cannot be opened: %s. Its directory must be writable for the user that"
                  .formatted(path, TextFile.reason(e))
              + " runs Regent.",
          e);
    }
  }

  private static FileChannel lock(Path path) throws IOException {
    Path beside = path.resolveSibling(path.getFileName() + ".lock");
    FileChannel channel = FileChannel.open(PrivateFiles.create(beside), StandardOpenOption.WRITE);
    if (!isLocked(channel)) {
      channel.close();
      throw new JournalRefused(
          "The journal %s is in use by another daemon (%s is locked). Stop".formatted(path, beside)
              + " the other daemon, or give this node its own state directory.");
    }
    return channel;
  }

  private static boolean isLocked(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  Path path() {
    return path;
  }

  /**
   * Returns whether a journal exists already. An empty file does not count as one.
   *
   * @throws JournalRefused if the file is unreadable, or is not a SQLite database
   */
  boolean isSqlite() throws IOException {
    if (!Files.exists(path) || Files.size(path) == 0) {
      return false;
    }
    ByteBuffer head = ByteBuffer.allocate(MAGIC.length());
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.read(head);
    } catch (IOException e) {
      throw new JournalRefused(
          "The journal %s cannot be read: %s.".formatted(path, TextFile.reason(e)), e);
    }
    if (!new String(head.array(), StandardCharsets.ISO_8859_1).equals(MAGIC)) {
      throw new JournalRefused(SqliteErrors.damaged(path, "it is not a SQLite database"));
    }
    return true;
  }

  /**
   * Creates the file or restricts it to its owner, because the ledger holds settings with
   * passwords. SQLite gives the files that it creates beside it the same mode.
   */
  void makePrivate() throws IOException {
    Path real = PrivateFiles.create(path).toRealPath();
    for (String suffix : List.of("-wal", "-shm", "-journal")) {
      PrivateFiles.restrict(Path.of(real + suffix));
    }
  }

  long bytes() throws IOException {
    return Files.size(path);
  }

  /** Makes the file and its entry in the directory durable. */
  void sync() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
    Directories.syncParentOf(path);
  }

  /** Describes the free space on the journal's volume, for a log line. */
  String space() {
    // Files.getFileStore fails where the root directory is no mount point, as after chroot(2).
    long free = path.toFile().getUsableSpace();
    if (!Files.exists(path)) {
      return "its file cannot be accessed";
    }
    return free < (1 << 20) ? "DISK FULL: %d bytes left".formatted(free) : mebibytes(free);
  }

  private static String mebibytes(long free) {
    return (free >> 20) + " MiB of disk left";
  }

  void release() {
    try {
      claim.close();
    } catch (IOException e) {
      throw new JournalRefused("The lock of " + path + " cannot be released", e);
    }
  }
}
