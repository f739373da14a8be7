package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Explains a failure of pg_upgrade. The explanation quotes pg_upgrade's report files, because they
 * are deleted with its working directory before an operator can read them.
 */
record PgUpgradeFailure(Workspace space, int to) {
  private static final int QUOTED_BYTES = 600;

  /**
   * How much of the end of a log is searched for the error. The failed statement is logged after
   * its error, and can be long.
   */
  private static final int SEARCHED_BYTES = 1 << 20;

  private static final Pattern REPORT = Pattern.compile("[^\\s\"]+\\.(txt|log)");
  private static final Pattern ERROR =
      Pattern.compile("(ERROR|FATAL|PANIC):  (?!the database system is).*");
  private static final Pattern OBJECT =
      Pattern.compile("from TOC entry \\d+; \\d+ \\d+ (.*) (?!owner\\))");
  private static final Pattern DATABASE = Pattern.compile("connecting to new database \"(.*)\"");

  String explain(String output) throws IOException {
    String reason = oneLine(output.replaceFirst("(?s).* ok\n", ""));
    StringBuilder text = new StringBuilder(reason.replaceFirst(" ?Failure, exiting.*", ""));
    PostgresFiles files = space.server().files();
    for (String name :
        REPORT.matcher(reason).results().map(MatchResult::group).distinct().toList()) {
      Path report = space.root().resolve(name).normalize();
      if (report.startsWith(space.root()) && files.isRegularFile(report)) {
        String log = files.readTail(report, SEARCHED_BYTES);
        Optional<String> error = firstError(log);
        if (error.isPresent()) {
          return "pg_upgrade failed%s%s: %s; %s"
              .formatted(
                  found(DATABASE, log, " in the database "),
                  found(OBJECT, log, " at "),
                  error.get(),
                  remedy(error.get()));
        }
        text.append(" The file says: ").append(oneLine(files.readTail(report, QUOTED_BYTES)));
      }
    }
    return "pg_upgrade failed: " + text.toString().replace(space.root() + "/", "");
  }

  /** Returns the first error of a PostgreSQL server in a log or in a program's output. */
  static Optional<String> firstError(String log) {
    return ERROR
        .matcher(log)
        .results()
        .findFirst()
        .map(line -> MessageText.shorten(oneLine(line.group()), QUOTED_BYTES));
  }

  private static String found(Pattern pattern, String log, String prefix) {
    return pattern
        .matcher(log)
        .results()
        .findFirst()
        .map(one -> prefix + oneLine(one.group(1)))
        .orElse("");
  }

  /**
   * Returns the advice for an error. An unknown parameter may have been added in a minor release,
   * so that older minor releases of the new major version lack it.
   */
  private String remedy(String error) {
    return error.matches(".*unrecognized (configuration )?parameter.*")
        ? ("install the newest minor release of PostgreSQL %d, and reset the parameter"
                + " if that release lacks it too")
            .formatted(to)
        : "remove the cause, and try again";
  }

  private static String oneLine(String text) {
    return Quote.forMessage(text.replaceAll("\\s+", " ").strip());
  }
}
