package dev.regent.agent.tool.setup.fitness;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a new data node needs in order to run the database cluster.
 *
 * @param searchPath further directories in which PostgreSQL looks for libraries and extensions
 * @param tablespaces the size in bytes of each tablespace, by its location
 * @param dataBytes the size of everything else
 * @param repository the backup repository in its stored form, which includes its secrets
 */
public record Requirements(
    int major,
    SortedSet<String> extensions,
    SortedSet<String> libraries,
    List<String> searchPath,
    SortedSet<String> locales,
    SortedMap<String, Long> tablespaces,
    long dataBytes,
    Optional<String> repository,
    Optional<Integer> poolerPort) {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String LIBRARIES =
      """
      SELECT setting FROM pg_settings WHERE name ~ '(_preload_libraries|^archive_library)$'
      UNION SELECT setting FROM pg_file_settings WHERE name ~* '_preload_libraries$' AND applied
      UNION SELECT substr(one, strpos(one, '=') + 1) FROM pg_db_role_setting, unnest(setconfig) one
        WHERE one ~* '^[a-z]+_preload_libraries='
      """;
  private static final String LOCALES =
      """
      SELECT unnest(ARRAY[datcollate::text, datctype::text]) FROM pg_database
        WHERE datname = current_database()
      UNION SELECT setting FROM pg_file_settings WHERE name ~* '^lc_' AND applied
      UNION SELECT collcollate::text FROM pg_collation c WHERE collprovider = 'c' AND c.oid IN
        (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND objid <> 0)
      """;

  /** Reads the requirements from this node's running PostgreSQL server. */
  public static Requirements read(
      PostgresSettings server, Optional<Repository> repository, Optional<Integer> poolerPort)
      throws JobFailed {
    SortedSet<String> extensions = new TreeSet<>();
    SortedSet<String> locales = new TreeSet<>();
    try (Sessions sessions = new Sessions(server);
        SqlSession main = patient(sessions.fresh())) {
      for (String database :
          column(
              main, "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2")) {
        if (database.indexOf(SqlSession.UNREADABLE) < 0) {
          try (SqlSession session = patient(sessions.in(sessions.own(), database))) {
            extensions.addAll(column(session, "SELECT extname FROM pg_extension"));
            locales.addAll(column(session, LOCALES));
          }
        }
      }
      SortedMap<String, Long> sizes = new TreeMap<>();
      main.rows("SELECT pg_tablespace_location(oid), pg_tablespace_size(oid) FROM pg_tablespace")
          .forEach(row ->
              sizes.merge(
                  hasOwnPlace(row.get(0)) ? row.get(0) : "", Long.valueOf(row.get(1)), Long::sum));
      long dataBytes = Objects.requireNonNull(sizes.remove(""));
      return new Requirements(
          Integer.parseInt(main.value("SHOW server_version_num")) / 10_000,
          extensions,
          libraries(main),
          column(
              main,
              "SELECT unnest(string_to_array(setting, ':')) FROM pg_settings WHERE name "
                  + "IN ('dynamic_library_path', 'extension_control_path')"),
          locales,
          sizes,
          dataBytes,
          repository.map(Repository::stored),
          poolerPort);
    }
  }

  /**
   * Returns whether a tablespace needs its own location on the new node. It does not if it is
   * inside the data directory, or if a restore has put it beside the data directory, because it
   * then goes to the same place on the new node.
   */
  private static boolean hasOwnPlace(String location) {
    return location.startsWith("/") && !location.contains(".regent_" + Layout.TABLESPACES);
  }

  /**
   * Returns the preloaded libraries, except Regent's commit library, which each node's daemon
   * installs itself.
   */
  private static SortedSet<String> libraries(SqlSession session) throws JobFailed {
    return column(session, LIBRARIES).stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(name -> name.strip().replace("\"", ""))
        .filter(name -> !name.isEmpty() && !name.matches(".*regent_commit(\\.so)?"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static SqlSession patient(SqlSession session) throws JobFailed {
    session.answerWithin(LIMIT).run("SET statement_timeout = ?", LIMIT.toMillis());
    return session;
  }

  private static List<String> column(SqlSession session, @CompileTimeConstant String query)
      throws JobFailed {
    return session.rows(query).stream().map(List::getFirst).toList();
  }

  @Override
  public String toString() {
    return "the requirements of PostgreSQL " + major;
  }
}
