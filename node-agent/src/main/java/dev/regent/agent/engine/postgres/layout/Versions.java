package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The supported major versions, and the version of a data directory. */
public final class Versions {

  /** The oldest major version that Regent manages. */
  public static final int OLDEST = 13;

  /** The oldest major version that Regent can take over in order to upgrade it. */
  public static final int OLDEST_TO_UPGRADE = 12;

  /** The newest major version that Regent manages. */
  public static final int NEWEST = 19;

  private Versions() {}

  /**
   * Returns the major version of a data directory. If it is unknown, returns {@link
   * #OLDEST_TO_UPGRADE}, so that no feature of a newer version is assumed.
   */
  public static int of(Layout layout) {
    return in(layout.files(), layout.data()).orElse(OLDEST_TO_UPGRADE);
  }

  /** Returns the major version of a data directory, if it has a readable one. */
  public static Optional<Integer> in(PostgresFiles files, Path data) {
    try {
      return files.read(data.resolve("PG_VERSION")).map(text -> Integer.parseInt(text.strip()));
    } catch (IOException | NumberFormatException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether a reload can change the server's upstream. PostgreSQL 12 reads {@code
   * primary_conninfo} only when it starts.
   */
  public static boolean reloadsUpstream(Layout layout) {
    return of(layout) >= OLDEST;
  }
}
