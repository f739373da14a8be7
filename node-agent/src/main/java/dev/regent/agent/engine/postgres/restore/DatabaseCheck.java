package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.SessionOptions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.sql.Quote;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Connects to every database of a {@link RestoredCopy} that allows connections, and reads its list
 * of tables (B6). The caller must first have released any exclusive locks that recovery has taken
 * while replaying the WAL, because such a lock on a system catalog blocks logins.
 */
record DatabaseCheck(ServerContext copy, PlainSql sql) {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  void run() throws JobFailed, IOException {
    for (List<String> database :
        sql.rows(
            "SELECT datname, encode(namesend(datname), 'hex') FROM pg_database"
                + " WHERE datallowconn AND datconnlimit <> -2")) {
      try {
        var _ = copy.helpers().runBeside(Tool.other("psql"), command(database.get(1)), "", LIMIT);
      } catch (JobFailed failed) {
        throw RestoredCopy.failed(
            ("the database \"%s\" cannot be opened in the copy; fix the cause, or name"
                    + " an earlier time: %s")
                .formatted(Quote.forMessage(database.get(0)), failed.getMessage()));
      }
    }
  }

  /**
   * Returns the psql command for a database. The name is percent-encoded in a URI, which can hold
   * any bytes whatever their encoding.
   */
  private List<String> command(String hexName) {
    return List.of(
        "env",
        "PGOPTIONS=" + SessionOptions.forSuperuser(Versions.of(copy.layout())),
        copy.settings().program("psql"),
        "-XAtw",
        "--host=" + sql.socket(),
        "--port=" + sql.port(),
        "--username=" + sql.role(),
        "--dbname=postgresql:///" + hexName.replaceAll("..", "%$0"),
        "--command=SELECT pg_catalog.count(relkind) FROM pg_catalog.pg_class");
  }
}
