package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.FileReads;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The tablespaces and WAL directories to which a node's data directories link. A node can have
 * several data directories: the live one, copies of it, and old ones that were replaced. Several of
 * them can link to the same location.
 */
public record LinkedDirectories(Layout layout) {
  /**
   * Matches what PostgreSQL creates in a WAL directory: segments, backup history files, timeline
   * history files, temporary files and its two subdirectories.
   */
  private static final Pattern WAL_ENTRY =
      Pattern.compile(
          "[0-9A-F]{24}(\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history"
              + "|xlogtemp\\.\\d+|RECOVERY(XLOG|HISTORY)|archive_status|summaries");

  private static final Pattern ANY_VERSION = Pattern.compile("PG_\\d+_\\d+");
  private static final Pattern MADE_BY_REGENT = Pattern.compile(".+\\.regent_\\w*\\d");

  /**
   * Returns an unused path beside {@code origin}. Its name consists of the origin's name, this
   * suffix and a number.
   */
  public Path unused(Path origin, String suffix) throws IOException {
    for (int number = 1; ; number++) {
      Path place = Layout.beside(origin, suffix + number);
      if (!files().exists(place) && usersOf(place).isEmpty()) {
        return place;
      }
    }
  }

  /** Returns the data directories that link to this location, or to a directory in it. */
  public List<Path> usersOf(Path location) throws IOException {
    Path real = files().exists(location) ? files().realPath(location) : location;
    return users(target -> target.startsWith(real) || files().isSameFile(target, real));
  }

  private List<Path> users(FileReads.Filter isWanted) throws IOException {
    List<Path> directories = new ArrayList<>(List.of(layout.place()));
    for (Path place : layout.places()) {
      directories.addAll(files().siblings(place));
    }
    List<Path> users = new ArrayList<>();
    for (Path directory : directories) {
      for (Path target : RelocatedDirectories.targetsOf(files(), directory)) {
        if (isWanted.accepts(target)) {
          users.add(directory);
        }
      }
    }
    return users;
  }

  /**
   * Returns Regent's directories inside the live server's tablespaces and WAL directory. Regent
   * puts the copy of a tablespace or of the WAL there if the original is the top directory of a
   * volume.
   */
  public List<Path> nested() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path target : RelocatedDirectories.targetsOf(files(), layout.data())) {
      if (files().isDirectory(target)) {
        found.addAll(files().list(target, LinkedDirectories::isMadeByRegent));
      }
    }
    return found;
  }

  /**
   * Returns the files and directories that a server of this major version has created in the target
   * of a tablespace or WAL link.
   */
  public List<Path> entriesOf(Path link, Optional<Integer> major) throws IOException {
    Optional<Pattern> own =
        link.endsWith("pg_wal")
            ? Optional.of(WAL_ENTRY)
            : major.map(number -> Pattern.compile("PG_" + number + "_\\d+"));
    return own.isPresent() && files().isDirectory(link)
        ? files().list(link, entry -> hasName(entry, own.get()))
        : List.of();
  }

  /**
   * Deletes a data directory that is not the live one, with its tablespaces and its WAL. Files that
   * another data directory uses are kept. A tablespace or WAL location that the operator has
   * created loses this data directory's files, but is not deleted itself.
   */
  public void deleteWith(Path directory) throws IOException {
    Optional<String> mount = RelocatedDirectories.mountIn(files(), directory);
    if (mount.isPresent()) {
      throw new IOException(
          "%s cannot be deleted, because a volume is mounted on %s; unmount it"
              .formatted(directory, mount.get()));
    }
    for (Path link : RelocatedDirectories.linksIn(files(), directory)) {
      deleteTarget(directory, link);
    }
    files().deleteTree(directory);
  }

  /**
   * Returns the tablespace and WAL files that a data directory links to, except those that another
   * data directory uses too.
   */
  public List<Path> ownEntries(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    for (Path link : RelocatedDirectories.linksIn(files(), directory)) {
      if (!isShared(directory, link)) {
        entries.addAll(entriesOf(link, Versions.in(files(), directory)));
      }
    }
    return entries;
  }

  private boolean isShared(Path directory, Path link) throws IOException {
    Path location = RelocatedDirectories.end(files(), link);
    Optional<Integer> major = Versions.in(files(), directory);
    for (Path user : users(target -> files().isSameFile(target, location))) {
      // Data directories of different major versions share no tablespace files, because a
      // tablespace has a subdirectory for each version.
      Optional<Integer> theirs = Versions.in(files(), user);
      if (!user.equals(directory)
          && (link.endsWith("pg_wal") || theirs.isEmpty() || theirs.equals(major))) {
        return true;
      }
    }
    return false;
  }

  private void deleteTarget(Path directory, Path link) throws IOException {
    if (isShared(directory, link)) {
      return;
    }
    Path location = RelocatedDirectories.end(files(), link);
    Optional<Integer> major = Versions.in(files(), directory);
    for (Path entry : entriesOf(link, major)) {
      files().deleteTree(entry);
    }
    if (isMadeByRegent(location)
        && files().isDirectory(location)
        && RelocatedDirectories.mountIn(files(), location).isEmpty()
        && usersOf(location).stream().allMatch(directory::equals)
        // Keep a location that still has the tablespace directory of another major version. If this
        // data directory's version is unknown, as after an interrupted rewind has removed
        // PG_VERSION, its own files could not be picked out above, so the location is deleted as a
        // whole.
        && (major.isEmpty()
            || files().list(location, one -> hasName(one, ANY_VERSION)).isEmpty())) {
      files().deleteTree(location);
    }
  }

  private static boolean isMadeByRegent(Path location) {
    return hasName(location, MADE_BY_REGENT);
  }

  private static boolean hasName(Path entry, Pattern name) {
    return name.matcher(String.valueOf(entry.getFileName())).matches();
  }

  private PostgresFiles files() {
    return layout.files();
  }
}
