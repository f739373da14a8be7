package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A session on the live server and one on the copy ({@link CopyServer}), for each database of the
 * copy. Clients wait while an online upgrade switches them from one server to the other. To save
 * the time for logins then, as many pairs as fit into a quarter of the heap stay open. The others
 * are opened for each use.
 */
final class SessionPairs implements AutoCloseable {
  /** The heap that one pair needs. The JDBC driver keeps about 48 kB for each connection. */
  private static final int PAIR_BYTES = 96_000;

  private final CopyServer copy;
  private final List<String> names;
  private final String shared;
  private final Map<String, CatalogComparison> held = new TreeMap<>();

  /**
   * The use of one pair. Closing it closes the sessions, unless the pair is one of those that stay
   * open ({@code isHeld}).
   */
  record Use(CatalogComparison pair, boolean isHeld) implements AutoCloseable {
    @Override
    public void close() {
      if (!isHeld) {
        disconnect(pair);
      }
    }
  }

  SessionPairs(CopyServer copy, long heapBytes) throws JobFailed {
    this.copy = copy;
    this.names = new Databases(copy.server()).names();
    this.shared =
        MaintenanceDatabase.ALL.stream()
            .filter(names::contains)
            .findFirst()
            .orElse(names.getFirst());
    try {
      for (String database : names) {
        if (database.equals(shared) || held.size() < heapBytes / 4 / PAIR_BYTES) {
          held.put(database, connect(database));
        }
      }
    } catch (JobFailed failed) {
      close();
      throw failed;
    }
  }

  List<String> names() {
    return names;
  }

  /** Returns the pair for the objects that all databases share. */
  CatalogComparison shared() {
    return Objects.requireNonNull(held.get(shared));
  }

  Use use(String database) throws JobFailed {
    CatalogComparison open = held.get(database);
    return open == null ? new Use(connect(database), false) : new Use(open, true);
  }

  private CatalogComparison connect(String database) throws JobFailed {
    SqlSession live = new Databases(copy.live()).open(database);
    try {
      return new CatalogComparison(
          live, new Databases(copy.server()).openWithoutTriggers(database));
    } catch (JobFailed failed) {
      live.close();
      throw failed;
    }
  }

  private static void disconnect(CatalogComparison pair) {
    pair.live().close();
    pair.copy().close();
  }

  @Override
  public void close() {
    held.values().forEach(SessionPairs::disconnect);
  }
}
