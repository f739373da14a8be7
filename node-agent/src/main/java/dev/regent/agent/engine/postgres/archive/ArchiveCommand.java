package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs {@code archive_command} without PostgreSQL's archiver, which a standby does not run with
 * {@code archive_mode = on}.
 */
record ArchiveCommand(ServerContext server, String command) {
  private static final Tool TOOL = Tool.other("archive_command");
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Pattern PLACEHOLDER = Pattern.compile("%[pf%]");
  private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/.-]+");
  private static final String SCRIPT = "cd \"$1\" && exec /bin/sh -c \"$3\" 9<\"$2\"";

  /** Runs the command as PostgreSQL's user in the data directory, as the archiver would. */
  void run(Path file) throws JobFailed, IOException {
    String name = UnarchivedWal.name(file);
    String path = pathOf(file);
    String expanded =
        PLACEHOLDER
            .matcher(command)
            .replaceAll(found ->
                switch (found.group()) {
                  case "%p" -> path;
                  case "%f" -> name;
                  default -> "%";
                });
    String data = server.layout().data().toString();
    List<String> words =
        List.of("/bin/sh", "-c", SCRIPT, "sh", data, String.valueOf(file.getParent()), expanded);
    server.helpers().runBeside(TOOL, words, "", LIMIT);
  }

  /**
   * Returns the value of {@code %p} for a command that has the file's directory open as descriptor
   * 9. That descriptor is used if the path has characters that are special to a shell. Quoting is
   * not possible, because the command may or may not have its own quotes around {@code %p}.
   */
  static String pathOf(Path file) {
    return PLAIN_PATH.matcher(file.toString()).matches()
        ? file.toString()
        : "/proc/self/fd/9/" + file.getFileName();
  }
}
