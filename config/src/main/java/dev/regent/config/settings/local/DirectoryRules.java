package dev.regent.config.settings.local;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks a node's directories. A data directory must belong to PostgreSQL alone, because pg_rewind
 * copies its files and a reinitialization moves it aside (D1).
 *
 * <ol>
 *   <li>No data directory is the same as another, or inside another.
 *   <li>The daemon's state, run, log and secrets directories and its journal file are outside every
 *       data directory.
 *   <li>The run directory's path is short enough for the Unix sockets in it.
 * </ol>
 */
final class DirectoryRules {
  /**
   * The longest path of the run directory. It leaves room for the sockets' names, because Linux
   * allows 107 bytes for a socket's whole path.
   */
  static final int LONGEST_RUN_DIRECTORY = 80;

  private DirectoryRules() {}

  static List<Violation> violations(LocalSettings local) {
    List<Violation> found = new ArrayList<>();
    for (LocalPostgres one : local.postgres()) {
      Place data = dataDirectory(one);
      others(local, one)
          .filter(other -> isInside(other.path, data.path))
          .filter(other -> !comesFromState(other, local, data))
          .forEach(other -> found.add(inside(other, data)));
    }
    if (local.runDirectory().length() > LONGEST_RUN_DIRECTORY) {
      found.add(
          new Violation(
              List.of(Keys.LOCAL + "run-directory"),
              local.runDirectory().length() + " characters, too long for the path of a Unix socket",
              "at most " + LONGEST_RUN_DIRECTORY + " characters"));
    }
    return List.copyOf(found);
  }

  private record Place(String key, String path) {}

  private static Place dataDirectory(LocalPostgres postgres) {
    return new Place(
        Keys.postgres(postgres.database(), "data-directory"), postgres.dataDirectory());
  }

  private static Stream<Place> others(LocalSettings local, LocalPostgres postgres) {
    Stream<Place> ownDirectories =
        Stream.of(
            new Place(Keys.LOCAL + "state-directory", local.stateDirectory()),
            new Place(Keys.LOCAL + "run-directory", local.runDirectory()),
            new Place(Keys.LOCAL + "log-directory", local.logDirectory()),
            new Place(Keys.LOCAL + "secrets.directory", local.secrets().directory()));
    Stream<Place> dataDirectories =
        local.postgres().stream()
            .filter(other -> !other.database().equals(postgres.database()))
            .map(DirectoryRules::dataDirectory);
    return Stream.of(ownDirectories, journalFile(local), dataDirectories).flatMap(s -> s);
  }

  private static Stream<Place> journalFile(LocalSettings local) {
    return switch (local.journal()) {
      case JournalSettings.Sqlite sqlite ->
          Stream.of(new Place(Keys.LOCAL + "journal.file", sqlite.file()));
      case JournalSettings.Postgresql _ -> Stream.empty();
    };
  }

  /**
   * Returns whether {@code other} is in the data directory only because the state directory is.
   * Most paths default to the state directory, so it is enough to report that directory.
   */
  private static boolean comesFromState(Place other, LocalSettings local, Place data) {
    return isInside(local.stateDirectory(), data.path)
        && other.path.startsWith(local.stateDirectory() + "/");
  }

  private static boolean isInside(String inner, String outer) {
    return inner.equals(outer) || inner.startsWith(outer + "/");
  }

  private static Violation inside(Place other, Place data) {
    return new Violation(
        List.of(other.key, data.key),
        "%s is the data directory %s or inside it".formatted(other.path, data.key),
        "a path outside every data directory");
  }
}
