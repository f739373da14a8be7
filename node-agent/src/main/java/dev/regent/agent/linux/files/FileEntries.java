package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The operations of {@link PostgresFiles} that create, rename and delete directory entries. */
public abstract sealed class FileEntries extends FileReads permits PostgresFiles {
  private static final Set<PosixFilePermission> PRIVATE_FILE = mode("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = mode("rwx------");
  private static final Set<PosixFilePermission> PASSABLE = mode("rwxr-xr-x");
  static final FileAttribute<?> NEW_FILE = PosixFilePermissions.asFileAttribute(PRIVATE_FILE);

  private static final LongAdder FSYNCS = new LongAdder();

  private final PostgresFiles.User user;
  private final List<Path> configured;

  FileEntries(PostgresFiles.User user, Path... configured) {
    this.user = user;
    this.configured = Arrays.stream(configured).map(Path::normalize).toList();
  }

  public Account account() throws IOException {
    return user.account();
  }

  @Override
  FileAccess access() throws IOException {
    return new FileAccess(account(), configured);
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

  /** Gives a file a second name in its directory, and does not sync that directory. */
  public void hardLinkUnsynced(Path file, String name) throws IOException {
    asUser(file, at -> Files.createLink(at.resolveSibling(name), at));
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
      asUser(directory, FileEntries::deleteFilesIn);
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

  static void force(FileChannel file) throws IOException {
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
