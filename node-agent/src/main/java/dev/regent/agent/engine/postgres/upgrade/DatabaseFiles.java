package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.linux.files.DirectoryEntries;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The database's own files in a data directory, by their relative names. What PostgreSQL recreates
 * when it starts is left out, as in a base backup, and so are replication slots.
 *
 * @param tablespaces the names of the links in {@code pg_tblspc}
 */
public record DatabaseFiles(List<String> directories, List<String> tablespaces) {
  static final String TABLESPACES = "pg_tblspc";
  static final String WAL = "pg_wal";

  /**
   * The limit on the number of directories. A database has one directory in each tablespace that it
   * uses.
   */
  private static final int MAX_DIRECTORIES = 50_000;

  /** The file of a relation: its path, then the fork and the segment. */
  private static final Pattern RELATION =
      Pattern.compile("((?:base|pg_tblspc)/.*/\\d+)(?:_fsm|_vm|_init)?(?:\\.\\d+)?");

  /**
   * PostgreSQL's own entries. An operator's directory can begin with pg_ too, as pg_archive does.
   */
  static final String TOP_LEVEL =
      "PG_VERSION|base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial"
          + "|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)";

  private static final Pattern WANTED =
      Pattern.compile("(" + TOP_LEVEL + ")(/(?!pgsql_tmp|t\\d)\\w[\\w.]*)*");
  private static final Pattern EMPTIED =
      Pattern.compile(
          "pg_(commit_ts|dynshmem|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans)"
              + "|pg_(logical|wal)/.*");

  /** Passes each file to the visitor, and returns the directories. */
  static DatabaseFiles read(
      PostgresFiles access, Path root, int major, DirectoryEntries.Visitor files)
      throws IOException {
    DatabaseFiles found = new DatabaseFiles(new ArrayList<>(), new ArrayList<>());
    Deque<String> prefixes = new ArrayDeque<>(List.of(""));
    while (!prefixes.isEmpty()) {
      String prefix = prefixes.remove();
      // Only this version's directory is read, because a tablespace's location can also hold the
      // files of other versions.
      boolean isLocation = prefix.matches(TABLESPACES + "/\\d+/");
      DirectoryEntries.Visitor visitor =
          (entry, attributes) -> {
            String name = prefix + entry;
            if ((isLocation && !isOfVersion(entry, major)) || !WANTED.matcher(name).matches()) {
              return;
            }
            if (attributes.isRegularFile()) {
              files.visit(name, attributes);
            } else if (attributes.isDirectory() && !entry.contains(".")) {
              found.addDirectory(prefix, entry);
              if (!EMPTIED.matcher(name).matches()) {
                prefixes.add(name + "/");
              }
            }
          };
      new DirectoryEntries(access).forEach(root.resolve(prefix), visitor);
    }
    return found;
  }

  private void addDirectory(String prefix, String entry) throws IOException {
    if (directories.size() + tablespaces.size() == MAX_DIRECTORIES) {
      throw new IOException(
          "the database cluster has more than %d directories".formatted(MAX_DIRECTORIES));
    }
    if (prefix.equals(TABLESPACES + "/")) {
      tablespaces.add(entry);
    } else {
      directories.add(prefix + entry);
    }
  }

  /** Returns whether this entry of a tablespace's location belongs to the major version. */
  public static boolean isOfVersion(String entry, int major) {
    return entry.matches("PG_" + major + "_\\d+");
  }

  /** Returns the relation that a file belongs to, or the file's own name if it belongs to none. */
  static String relationOf(String file) {
    Matcher relation = RELATION.matcher(file);
    return relation.matches() ? relation.group(1) : file;
  }

  /** Returns the directories that hold this major version's files in a cluster's tablespaces. */
  public static List<Path> inTablespaces(PostgresFiles access, Path data, int major)
      throws IOException {
    List<Path> found = new ArrayList<>();
    Path links = data.resolve(TABLESPACES);
    for (Path link : access.isDirectory(links) ? access.list(links) : List.<Path>of()) {
      if (access.isDirectory(link)) {
        access.list(link).stream()
            .filter(entry -> isOfVersion(String.valueOf(entry.getFileName()), major))
            .forEach(found::add);
      }
    }
    return found;
  }

  /**
   * Links the operator's own subdirectories of the data directory into the target. A setting can
   * refer to such a directory, as an archive_command often does.
   */
  public static void linkOperatorsDirectories(PostgresFiles access, Path data, Path target)
      throws IOException {
    for (Path entry : access.list(data)) {
      String name = String.valueOf(entry.getFileName());
      if (access.isDirectory(entry) && !name.matches(TOP_LEVEL + "|(pg_)?log")) {
        new FileTrees(access).linkMissing(entry, target.resolve(name));
      }
    }
  }
}
