package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An exclusive lock on a file beside the data directory. The kernel releases it when the process
 * ends. It is also released if this object is garbage collected, so the caller must keep a
 * reference.
 *
 * <p>A lock file from an earlier release may be accessible only to root. Root opens such a file
 * without following a link and never writes to it; once it is locked, a file of PostgreSQL's user
 * replaces it.
 */
public final class LockFile implements AutoCloseable {
  private static final int MOST_BYTES = 64;

  /**
   * The open lock files, of which the last is the current one. A file that was replaced stays
   * locked, because another process may have opened it before the replacement.
   */
  private final List<FileChannel> channels = new ArrayList<>();

  private LockFile() {}

  /** Takes the lock; empty if another holder has it. */
  public static Optional<LockFile> tryLock(PostgresFiles files, Path file) throws IOException {
    LockFile lock = new LockFile();
    boolean held = false;
    try {
      held = lock.take(files, file);
      return held ? Optional.of(lock) : Optional.empty();
    } finally {
      if (!held) {
        lock.close();
      }
    }
  }

  private boolean take(PostgresFiles files, Path file) throws IOException {
    files.createIfMissing(file);
    try {
      return hold(files.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
    } catch (AccessDeniedException ownedByRoot) {
      if (!hold(openAsRoot(file))) {
        return false;
      }
      files.deleteUnsynced(file);
      files.createIfMissing(file);
      return hold(files.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }
  }

  private boolean hold(FileChannel channel) throws IOException {
    channels.add(channel);
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  private static FileChannel openAsRoot(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
  }

  /** Replaces the file's content with a short note about the holder, durably. */
  public void write(String note) throws IOException {
    FileChannel channel = channels.getLast().truncate(0);
    channel.write(ByteBuffer.wrap(note.getBytes(StandardCharsets.US_ASCII)));
    channel.force(true);
  }

  /**
   * Returns the numbers in the holder's note. They are untrusted, because PostgreSQL's user can
   * write to the file.
   */
  public static List<Long> numbersIn(PostgresFiles files, Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
    try (FileChannel channel = openToRead(files, file)) {
      channel.read(bytes, 0);
    } catch (NoSuchFileException none) {
      return List.of();
    }
    String note = StandardCharsets.US_ASCII.decode(bytes.flip()).toString().strip();
    return note.matches("\\d{1,18}( \\d{1,18})*")
        ? List.of(note.split(" ", -1)).stream().map(Long::valueOf).toList()
        : List.of();
  }

  private static FileChannel openToRead(PostgresFiles files, Path file) throws IOException {
    try {
      return files.open(file, StandardOpenOption.READ);
    } catch (AccessDeniedException ownedByRoot) {
      return openAsRoot(file);
    }
  }

  @Override
  public void close() throws IOException {
    for (FileChannel channel : channels) {
      channel.close();
    }
  }
}
