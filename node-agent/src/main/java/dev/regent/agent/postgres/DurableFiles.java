package dev.regent.agent.postgres;

import dev.regent.agent.process.Passage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Files that are on disk, whole, when a call returns, where nothing else is said: written aside,
 * fsynced, renamed, directory fsynced. They belong to the user that runs PostgreSQL and nobody else
 * reads them.
 */
public final class DurableFiles {
  private final Optional<UserPrincipal> owner;

  private DurableFiles(Optional<UserPrincipal> owner) {
    this.owner = owner;
  }

  /** Root gives its files to the user that runs PostgreSQL; anyone else keeps them. */
  public static DurableFiles forUser(String osUser) throws IOException {
    if (!isRoot()) {
      return new DurableFiles(Optional.empty());
    }
    try {
      Path root = Path.of("/");
      return new DurableFiles(
          Optional.of(
              root.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(osUser)));
    } catch (UserPrincipalNotFoundException none) {
      throw OsUser.missing(osUser);
    }
  }

  static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  public void write(Path path, String text) throws IOException {
    write(path, text.getBytes(StandardCharsets.UTF_8));
  }

  public void write(Path path, byte[] content) throws IOException {
    write(path, content, true);
    syncDirectory(parent(path));
  }

  /** Whole, but not on disk when this returns: for what is written anew before each start. */
  boolean replaceIfDifferent(Path path, String text) throws IOException {
    boolean differs = differs(path, text);
    if (differs) {
      write(path, text.getBytes(StandardCharsets.UTF_8), false);
    }
    return differs;
  }

  private void write(Path path, byte[] content, boolean durable) throws IOException {
    Path aside = path.resolveSibling(path.getFileName() + ".tmp");
    try (FileChannel channel =
        FileChannel.open(
            aside,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      Files.setPosixFilePermissions(aside, PosixFilePermissions.fromString("rw-------"));
      give(aside);
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      if (durable) {
        channel.force(true);
      }
    }
    Files.move(aside, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** A link, whatever was of that name before; on disk when this returns. */
  static void link(Path path, Path target) throws IOException {
    if (!isLink(path, target)) {
      Path aside = path.resolveSibling(path.getFileName() + ".tmp");
      Files.deleteIfExists(aside);
      Files.createSymbolicLink(aside, target);
      Files.move(aside, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
    syncDirectory(parent(path));
  }

  private static boolean isLink(Path path, Path target) throws IOException {
    return Files.isSymbolicLink(path) && Files.readSymbolicLink(path).equals(target);
  }

  /** Returns whether the file had another content, and so was written. */
  public boolean writeIfDifferent(Path path, String text) throws IOException {
    boolean differs = differs(path, text);
    if (differs) {
      write(path, text);
    }
    return differs;
  }

  private static boolean differs(Path path, String text) throws IOException {
    return read(path).filter(text::equals).isEmpty();
  }

  public static Optional<String> read(Path path) throws IOException {
    return Files.isRegularFile(path) ? Optional.of(Files.readString(path)) : Optional.empty();
  }

  public void delete(Path path) throws IOException {
    if (Files.deleteIfExists(path)) {
      syncDirectory(parent(path));
    }
  }

  public void makeDirectory(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      Passage.make(path);
    }
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    give(path);
  }

  /** Makes a file where there is none; what others could do with one that is there ends. */
  public void keepFromOthers(Path path) throws IOException {
    if (!Files.exists(path)) {
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      give(path);
      return;
    }
    Set<PosixFilePermission> now = Files.getPosixFilePermissions(path);
    Set<PosixFilePermission> kept = new TreeSet<>(now);
    kept.retainAll(PosixFilePermissions.fromString("rwxrwx---"));
    if (!kept.equals(now)) {
      Files.setPosixFilePermissions(path, kept);
    }
  }

  void give(Path path) throws IOException {
    if (owner.isPresent()) {
      Files.setOwner(path, owner.get());
    }
  }

  /** A rename that is on disk when this returns. */
  static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(parent(to));
  }

  static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Removes a directory tree; links are removed, not followed. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> tree = Files.walk(root)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    syncDirectory(parent(root));
  }

  public static boolean isAbsentOrEmpty(Path directory) throws IOException {
    return holdsOnly(directory, Set.of());
  }

  /** Whether there is nothing in it but files of these names, or no such directory. */
  static boolean holdsOnly(Path directory, Set<String> names) throws IOException {
    if (!Files.isDirectory(directory)) {
      return !Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.allMatch(entry -> names.contains(entry.getFileName().toString()));
    }
  }

  private static Path parent(Path path) {
    Path parent = path.getParent();
    return parent == null ? Path.of("/") : parent;
  }
}
