package dev.regent.agent.linux.files;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * PostgreSQL's files, read and written with the IDs of PostgreSQL's user. Wherever a link or a path
 * in them points, Regent has no more rights there than that user ({@link FileAccess} has the
 * exceptions).
 *
 * <p>A write, copy, rename or deletion is on disk when the call returns, unless the method says
 * otherwise. Other users cannot access new entries, except those of {@link #makeParents}.
 */
public final class PostgresFiles extends FileReads {
  private static final Set<PosixFilePermission> PRIVATE_FILE = mode("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = mode("rwx------");
  private static final Set<PosixFilePermission> PASSABLE = mode("rwxr-xr-x");
  private static final FileAttribute<?> NEW_FILE =
      PosixFilePermissions.asFileAttribute(PRIVATE_FILE);

  private static final LongAdder FSYNCS = new LongAdder();

  private final User user;
  private final List<Path> configured;

  /** Looks up PostgreSQL's user. While that user does not exist, every file operation fails. */
  public interface User {
    Account account() throws IOException;
  }

  /**
   * Creates access to the files of one server.
   *
   * @param configured its paths from Regent's configuration, such as the data directory. A path
   *     that PostgreSQL or one of its files named must never be among them.
   */
  public PostgresFiles(User user, Path... configured) {
    this.user = user;
    this.configured = Arrays.stream(configured).map(Path::normalize).toList();
  }

  /** Accesses files as the named user. A process that is not root keeps its own IDs. */
  public static PostgresFiles of(String osUser, Path... configured) {
    return new PostgresFiles(() -> Account.named(osUser), configured);
  }

  public Account account() throws IOException {
    return user.account();
  }

  @Override
  FileAccess access() throws IOException {
    return new FileAccess(account(), configured);
  }

  /** Replaces a file atomically with the text, which {@link RawText} converts to bytes. */
  public void write(Path path, String text) throws IOException {
    write(path, RawText.encode(text));
  }

  /** Replaces a file atomically. */
  public void write(Path path, byte[] content) throws IOException {
    rename(draft(path, content, true), path);
  }

  /** Replaces a file atomically if its content differs, and returns whether it did. */
  public boolean writeIfDifferent(Path path, String text) throws IOException {
    byte[] content = RawText.encode(text);
    boolean differs = differs(path, content);
    if (differs) {
      write(path, content);
    }
    return differs;
  }

  /** Like {@link #writeIfDifferent} without fsync, so a power failure can lose the change. */
  public boolean replaceIfDifferent(Path path, String text) throws IOException {
    byte[] content = RawText.encode(text);
    boolean differs = differs(path, content);
    if (differs) {
      requireNotCancelled();
      try {
        asUser(FileAccess.parent(path), at -> replace(at.resolve(path.getFileName()), content));
      } catch (AccessDeniedException closedDirectory) {
        renameUnsynced(draft(path, content, false), path);
      }
    }
    return differs;
  }

  /** Does all steps in one switch to the user's IDs, because a role change waits for them. */
  private static Path replace(Path file, byte[] content) throws IOException {
    Path draft = file.resolveSibling(FileAccess.name(file) + ".tmp");
    Files.deleteIfExists(draft);
    Files.write(Files.createFile(draft, NEW_FILE), content, StandardOpenOption.WRITE);
    return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Fails if the thread was interrupted, because a canceled job must write nothing more. */
  private static void requireNotCancelled() throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new ClosedByInterruptException();
    }
  }

  private boolean differs(Path path, byte[] content) throws IOException {
    try {
      return !Arrays.equals(readBytes(path), content);
    } catch (IOException failed) {
      if (isReadable(path)) {
        throw failed;
      }
      return true;
    }
  }

  /**
   * Changes a file that the operator maintains, preserving its mode and any link to it. If
   * PostgreSQL's user cannot write to the directory, the file is overwritten in place.
   */
  public void edit(Path path, String text) throws IOException {
    Path real = realPath(path);
    byte[] content = RawText.encode(text);
    Set<PosixFilePermission> mode = asUser(real, at -> Files.getPosixFilePermissions(at));
    try {
      Path draft = draft(real, content, true);
      asUser(draft, at -> Files.setPosixFilePermissions(at, mode));
      rename(draft, real);
    } catch (AccessDeniedException closedDirectory) {
      fill(real, content, true);
    }
  }

  private Path draft(Path path, byte[] content, boolean durable) throws IOException {
    requireNotCancelled();
    Path draft = path.resolveSibling(FileAccess.name(path) + ".tmp");
    while (!createIfMissing(draft)) {
      deleteUnsynced(draft);
    }
    fill(draft, content, durable);
    return draft;
  }

  private void fill(Path path, byte[] content, boolean durable) throws IOException {
    asUser(
        path,
        at -> {
          try (FileChannel file = FileChannel.open(at, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
              file.write(bytes);
            }
            file.truncate(content.length);
            if (durable) {
              force(file);
            }
            return at;
          }
        });
  }

  /** Creates an empty file without waiting for the disk; returns false if the name is taken. */
  public boolean createIfMissing(Path path) throws IOException {
    try {
      access()
          .onEntry(
              path,
              at -> Files.createFile(at, NEW_FILE),
              at -> give(Files.createFile(at, NEW_FILE)));
      return true;
    } catch (FileAlreadyExistsException taken) {
      return false;
    }
  }

  /** Copies a file's content, durably. */
  public void copy(Path from, Path to) throws IOException {
    Path draft = draft(to, new byte[0], false);
    try (FileChannel source = open(from, StandardOpenOption.READ);
        FileChannel target = open(draft, StandardOpenOption.WRITE)) {
      long done = 0;
      for (long step = 1; step > 0; done += step) {
        step = source.transferTo(done, source.size() - done, target);
      }
      force(target);
    }
    rename(draft, to);
  }

  /** Makes {@code path} a symbolic link, replacing any file or link of that name. */
  public void link(Path path, Path target) throws IOException {
    if (isSymbolicLink(path) && readLink(path).equals(target)) {
      syncDirectoryOf(path);
      return;
    }
    Path draft = path.resolveSibling(FileAccess.name(path) + ".tmp");
    deleteUnsynced(draft);
    asUser(draft, at -> Files.createSymbolicLink(at, target));
    rename(draft, path);
  }

  /** Renames an entry within its directory, atomically. */
  public void rename(Path from, Path to) throws IOException {
    renameUnsynced(from, to);
    syncDirectoryOf(to);
  }

  /** Like {@link #rename}, but does not sync the directory. */
  public void renameUnsynced(Path from, Path to) throws IOException {
    if (!FileAccess.parent(from).equals(FileAccess.parent(to))) {
      throw new IllegalArgumentException("%s and %s are not in one directory".formatted(from, to));
    }
    FileAccess.Operation<Path> move =
        at -> Files.move(at, at.resolveSibling(to.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    access()
        .onEntry(
            from,
            move,
            at -> {
              if (!FileAccess.baseName(from).equals(FileAccess.baseName(to))) {
                throw new AccessDeniedException(from.toString(), to.toString(), "not a sibling");
              }
              return move.on(at);
            });
  }

  /** Removes a file, a link or an empty directory, if it exists. */
  public void delete(Path path) throws IOException {
    if (deleteUnsynced(path)) {
      syncDirectoryOf(path);
    }
  }

  /** Like {@link #delete}, but does not sync the directory. Returns whether the entry existed. */
  public boolean deleteUnsynced(Path path) throws IOException {
    return access().onEntry(path, Files::deleteIfExists, Files::deleteIfExists);
  }

  /** Removes a directory tree. Links are removed, not followed. */
  public void deleteTree(Path root) throws IOException {
    deleteContent(root);
    delete(root);
  }

  private void deleteContent(Path directory) throws IOException {
    if (isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      asUser(directory, PostgresFiles::deleteFilesIn);
      forEachEntry(
          directory,
          entry -> {
            deleteContent(entry);
            asUser(entry, Files::deleteIfExists);
          });
    }
  }

  /** Deletes a directory's files in one switch of user IDs, because there can be millions. */
  private static Path deleteFilesIn(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Iterator<Path> rest = entries.iterator(); rest.hasNext(); ) {
        Path entry = rest.next();
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          Files.deleteIfExists(entry);
        }
      }
    }
    return directory;
  }

  /** Makes a directory that only PostgreSQL's user can enter, and the missing ones above it. */
  public void makeDirectory(Path path) throws IOException {
    makeParents(path);
    if (!isDirectory(path)) {
      access().onEntry(path, Files::createDirectory, at -> give(Files.createDirectory(at)));
    }
    claim(path);
    asUser(path, at -> Files.setPosixFilePermissions(at, PRIVATE_DIRECTORY));
  }

  /** Makes the missing directories above a path, so that PostgreSQL's user can pass through. */
  public void makeParents(Path path) throws IOException {
    Path parent = FileAccess.parent(path);
    if (notExists(parent)) {
      makeParents(parent);
      FileAccess.Operation<Path> make =
          at -> Files.setPosixFilePermissions(Files.createDirectory(at), PASSABLE);
      try {
        access().onEntry(parent, make, make);
      } catch (FileAlreadyExistsException meanwhile) {
        if (!isDirectory(parent)) {
          throw meanwhile;
        }
      }
    }
  }

  /** Creates a log file if it is missing, and removes the permissions for others from its mode. */
  public void keepFromOthers(Path path) throws IOException {
    createIfMissing(path);
    try {
      claim(path);
    } catch (AccessDeniedException foreign) {
      // Root left the file in a directory of PostgreSQL's user. Move it aside to allow a start.
      rename(path, path.resolveSibling(FileAccess.name(path) + ".regent_foreign"));
      createIfMissing(path);
    }
    Set<PosixFilePermission> mode = asUser(path, at -> Files.getPosixFilePermissions(at));
    if (mode.retainAll(mode("rwxrwx---"))) {
      asUser(path, at -> Files.setPosixFilePermissions(at, mode));
    }
  }

  /** Makes PostgreSQL's user the owner of a configured path that root created for that user. */
  private void claim(Path path) throws IOException {
    Account account = account();
    if (account.isSelf() || !configured.contains(path.normalize())) {
      return;
    }
    FileAccess.Operation<Path> requireOwner =
        at -> {
          if (!Files.getAttribute(at, "unix:uid").equals(account.uid())) {
            throw new AccessDeniedException(path.toString());
          }
          return at;
        };
    access().onEntry(path, requireOwner, this::give);
  }

  /**
   * Makes PostgreSQL's user the owner of an entry. Call this only in the operation that {@link
   * FileAccess#onEntry} runs as root, where that user cannot swap the entry for another file.
   */
  private Path give(Path entry) throws IOException {
    Files.setAttribute(entry, "unix:uid", account().uid(), LinkOption.NOFOLLOW_LINKS);
    return entry;
  }

  /** Opens a file, creating it if necessary, so that a program can append its output to it. */
  public OpenFile openForOutput(Path path) throws IOException {
    createIfMissing(path);
    return new OpenFile(asUser(path, at -> SystemCalls.open(at, SystemCalls.O_APPEND_CREATE)));
  }

  /** Connects to a Unix socket in one of PostgreSQL's directories. */
  public void connect(SocketChannel channel, Path socket) throws IOException {
    asUser(socket, at -> channel.connect(UnixDomainSocketAddress.of(at)));
  }

  /** Makes the creation, renaming or removal of this entry durable. */
  public void syncDirectoryOf(Path entry) throws IOException {
    FileAccess.Operation<Path> sync =
        at -> {
          try (FileChannel directory = FileChannel.open(FileAccess.parent(at))) {
            force(directory);
            return at;
          }
        };
    access().onEntry(entry, sync, sync);
  }

  private static void force(FileChannel file) throws IOException {
    FSYNCS.increment();
    file.force(true);
  }

  /** Returns the number of fsync calls that this process has made through this class. */
  public static long fsyncs() {
    return FSYNCS.sum();
  }

  private static Set<PosixFilePermission> mode(String text) {
    return PosixFilePermissions.fromString(text);
  }
}
