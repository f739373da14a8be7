package dev.regent.agent.postgres;

import dev.regent.agent.os.Account;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Asks a server that knows nothing of Regent, as its operating system's user would: by psql and its
 * unix socket.
 *
 * @param programs where psql is
 * @param prefix in front of psql: becomes the user that runs PostgreSQL
 * @param socket the directory of the socket
 * @param role a superuser of the database
 */
public record PlainSql(Path programs, List<String> prefix, String socket, int port, String role) {
  private static final long LIMIT_SECONDS = 30;
  private static final String COLUMN = "\u001f";

  /** What a role's password becomes is no text for a log. */
  private static final String SILENTLY =
      "SET log_statement = none; SET log_min_duration_statement = -1;"
          + " SET synchronous_commit = local; SET lc_messages = 'C';\n";

  /**
   * The rows of one statement, null as an empty text.
   *
   * @throws IOException with psql's words
   */
  public List<List<String>> rows(String sql) throws IOException {
    return run(SILENTLY + sql + ";\n")
        .lines()
        .map(line -> List.of(line.split(COLUMN, -1)))
        .toList();
  }

  /** Statements in one transaction; what they print is dropped. */
  public void run(List<String> statements) throws IOException {
    run(SILENTLY + "BEGIN;\n" + String.join(";\n", statements) + ";\nCOMMIT;\n");
  }

  private String run(String input) throws IOException {
    Process psql =
        new ProcessBuilder(command())
            .directory(Path.of("/").toFile())
            .redirectErrorStream(true)
            .start();
    try {
      try (var stdin = psql.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException endedBefore) {
        // Its exit code and its words say why.
      }
      String output = new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!psql.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || psql.exitValue() != 0) {
        throw new IOException(
            "PostgreSQL at port %d, asked as %s by the socket in %s: %s"
                .formatted(port, role, socket, output.strip()));
      }
      return output;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while psql ran", stopped);
    } finally {
      psql.destroyForcibly();
    }
  }

  /** In front of a command: become that user, where the caller is root. */
  public static List<String> as(String osUser) throws IOException {
    return Account.named(osUser).detachedPrefix();
  }

  private List<String> command() {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(
        List.of(
            programs.resolve("psql").toString(),
            "-XAtqw",
            "--set=ON_ERROR_STOP=1",
            "--field-separator=" + COLUMN,
            "--host=" + socket,
            "--port=" + port,
            "--username=" + role,
            "postgres"));
    return command;
  }
}
