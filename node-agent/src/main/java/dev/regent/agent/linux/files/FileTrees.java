package dev.regent.agent.linux.files;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Bulk operations on PostgreSQL's files. Each switches to PostgreSQL's user once, even for
 * thousands of files. Only {@link #move} syncs its change to disk.
 */
public record FileTrees(PostgresFiles files) {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final String OWNER_AND_VOLUME = "unix:uid,dev";
  private static final Pattern RELATIVE = Pattern.compile("\\w[\\w.]*(/\\w[\\w.]*)*");
  private static final FileAttribute<?> PRIVATE_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  private static final FileAttribute<?> PRIVATE_DIRECTORY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /** Resolves a path that another node has named, which must stay below the root. */
  public static Path below(Path root, String relative) throws IOException {
    if (!RELATIVE.matcher(relative).matches()) {
      throw new IOException("a file name is not that of a database file");
    }
    return root.resolve(relative);
  }

  /** Creates directories below a root. */
  public void makeDirectories(Path root, List<String> names) throws IOException {
    forEach(root, names, (path, _) -> Files.createDirectories(path, PRIVATE_DIRECTORY));
  }

  /** Creates a directory and its parents if they are missing, and sets the directory's mode. */
  public void ensureDirectory(Path directory, String mode) throws IOException {
    files.asUser(
        directory,
        at ->
            Files.setPosixFilePermissions(
                Files.createDirectories(at), PosixFilePermissions.fromString(mode)));
  }

  /** Creates empty files below a root. */
  public void createEmpty(Path root, List<String> names) throws IOException {
    forEach(root, names, (path, _) -> Files.createFile(path, PRIVATE_FILE));
  }

  /** Copies files from below one root to the same names below another. */
  public void copy(Path from, Path to, List<String> names) throws IOException {
    forEach(to, names, (path, name) -> Files.copy(from.resolve(name), path));
  }

  /**
   * Creates hard links below {@code to} for files below {@code from}. Each key of the map is the
   * name of a new link, and its value is the name of the existing file.
   */
  public void hardLink(Path from, Path to, Map<String, String> names) throws IOException {
    forEach(
        to,
        List.copyOf(names.keySet()),
        (path, name) ->
            Files.createLink(path, below(from, Objects.requireNonNull(names.get(name)))));
  }

  /**
   * Adds to {@code to} every entry of the tree {@code from} that it lacks, using hard links for the
   * files. Entries that belong to another user or are on another volume cannot be linked, and are
   * left out.
   */
  public void linkMissing(Path from, Path to) throws IOException {
    files.asUser(
        from,
        at -> {
          linkMissing(at, to, Files.readAttributes(FileAccess.parent(to), OWNER_AND_VOLUME));
          return at;
        });
  }

  private static void linkMissing(Path from, Path to, Map<String, Object> own) throws IOException {
    try {
      if (Files.isSymbolicLink(from)) {
        Files.createSymbolicLink(to, Files.readSymbolicLink(from));
      } else if (!Files.readAttributes(from, OWNER_AND_VOLUME).equals(own)) {
        return;
      } else if (Files.readAttributes(from, BasicFileAttributes.class).isDirectory()) {
        Files.createDirectories(to, PRIVATE_DIRECTORY);
        try (Stream<Path> entries = Files.list(from)) {
          for (Iterator<Path> next = entries.iterator(); next.hasNext(); ) {
            Path entry = next.next();
            linkMissing(entry, to.resolve(entry.getFileName()), own);
          }
        }
      } else {
        Files.createLink(to, from);
      }
    } catch (FileAlreadyExistsException | NoSuchFileException nothingToDo) {
      // The entry is there already, or a clean-up job has just removed it.
    }
  }

  /** Moves a file or a directory to another directory of the same volume, durably. */
  public void move(Path from, Path to) throws IOException {
    files.asUser(from, at -> Files.move(at, to, StandardCopyOption.ATOMIC_MOVE));
    files.syncDirectoryOf(to);
  }

  private interface Step {
    void run(Path path, String name) throws IOException;
  }

  private void forEach(Path root, List<String> names, Step step) throws IOException {
    files.asUser(
        root,
        at -> {
          for (String name : names) {
            step.run(below(at, name), name);
          }
          return at;
        });
  }

  /**
   * The limits for extracting an archive.
   *
   * @param reserve the bytes that must stay free on each volume
   */
  public record Limits(int files, long bytes, long reserve) {}

  /**
   * Extracts the files of an archive into existing directories, and returns their number. The
   * archive is a ZIP stream from {@link ArchiveWriter}. Its first entry is a header that describes
   * the archive, and is not extracted.
   */
  public int unpack(Path archive, Path root, Limits limits) throws IOException {
    return files.asUser(
        archive,
        at -> {
          int count = 0;
          long left = limits.bytes();
          byte[] buffer = new byte[BUFFER_BYTES];
          try (ZipInputStream zip = open(at)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
              if (++count > limits.files()) {
                throw tooLarge(archive, limits);
              }
              Path path = Files.createFile(below(root, entry.getName()), PRIVATE_FILE);
              // A tablespace and the WAL can each lie on a volume of their own.
              long room = Volumes.room(path, limits.reserve());
              long size = write(zip, path, Math.min(left, room), buffer);
              if (size > left) {
                throw tooLarge(archive, limits);
              }
              if (size > room) {
                throw Volumes.full(path, limits.reserve());
              }
              left -= size;
            }
          }
          return count;
        });
  }

  /** Returns how many bytes were read. If that exceeds the limit, the file is incomplete. */
  private static long write(InputStream from, Path to, long limit, byte[] buffer)
      throws IOException {
    long size = 0;
    try (OutputStream file = Files.newOutputStream(to)) {
      for (int count; (count = from.readNBytes(buffer, 0, buffer.length)) > 0; ) {
        size += count;
        if (size > limit) {
          break;
        }
        file.write(buffer, 0, count);
      }
    }
    return size;
  }

  private static IOException tooLarge(Path archive, Limits limits) {
    return new IOException(
        ("%s holds more than the %d files and %d bytes that it declares;"
                + " check the node that sent it, and try again")
            .formatted(archive, limits.files(), limits.bytes()));
  }

  /**
   * Opens an archive and advances to its first entry, which is the header. The stream verifies the
   * checksum of every entry that it reads or skips.
   */
  private static ZipInputStream open(Path archive) throws IOException {
    ZipInputStream zip =
        new ZipInputStream(new BufferedInputStream(Files.newInputStream(archive), BUFFER_BYTES));
    if (zip.getNextEntry() == null) {
      zip.close();
      throw new IOException(archive + " is not a ZIP archive");
    }
    return zip;
  }
}
