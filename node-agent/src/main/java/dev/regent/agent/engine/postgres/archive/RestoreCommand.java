package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.backup.ShellCommands;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The {@code restore_command} in a server's configuration files. The server itself does not use
 * that value, because {@link ArchiveGate} overrides it on the command line (A3).
 *
 * @param tool names the caller's files in the run directory, because a job and a background check
 *     can run the command at the same time
 */
public record RestoreCommand(ServerContext server, String text, Tool tool) {
  public static final String SETTING = "restore_command";

  /** Selects the configured command, which {@code SHOW} does not reveal. */
  public static final String CONFIGURED =
      "SELECT coalesce((SELECT setting FROM pg_file_settings WHERE lower(name) = 'restore_command'"
          + " ORDER BY seqno DESC LIMIT 1), '')";

  private static final Logger LOG = LoggerFactory.getLogger(RestoreCommand.class);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Pattern PLACEHOLDER = Pattern.compile("%[fpr%]");

  /** What PostgreSQL passes for {@code %r} when the archive must not be cleaned up. */
  private static final String NO_RESTARTPOINT = "0".repeat(24);

  /** PostgreSQL ignores a file with this name, and removes it after a crash. */
  private static final String SEGMENT_DRAFT = "pg_wal/xlogtemp.0";

  /** Returns the configured command of a server that need not be running. */
  static Optional<RestoreCommand> of(ServerContext server) throws JobFailed, IOException {
    if (server.processes().postmaster().isEmpty()) {
      // The run directory has no configuration before the first start, or after a reboot.
      ConfigFiles config = server.config();
      config.writeForStart(Versions.of(server.layout()), config.following(Optional.empty()));
    }
    return of(server, server.startValue(SETTING), Tool.other(SETTING));
  }

  static Optional<RestoreCommand> of(ServerContext server, String text, Tool tool) {
    return text.isBlank() ? Optional.empty() : Optional.of(new RestoreCommand(server, text, tool));
  }

  /**
   * Returns shell code that runs the command with {@code $1}, {@code $2} and {@code $3} in place of
   * {@code %f}, {@code %p} and {@code %r}. The values become part of the command's text, as in
   * PostgreSQL, because the command may have its own quotes around a placeholder.
   */
  String script() {
    StringBuilder word = new StringBuilder();
    Matcher placeholder = PLACEHOLDER.matcher(text);
    int end = 0;
    while (placeholder.find()) {
      word.append(ShellCommands.quoted(List.of(text.substring(end, placeholder.start()))));
      word.append(
          switch (placeholder.group()) {
            case "%f" -> "\"$1\"";
            case "%p" -> "\"$2\"";
            case "%r" -> "\"$3\"";
            default -> "%";
          });
      end = placeholder.end();
    }
    return "exec /bin/sh -c " + word + ShellCommands.quoted(List.of(text.substring(end)));
  }

  /** Returns whether the archive delivers a segment. Only a job of a running server calls this. */
  boolean delivers(String segment) throws JobFailed, IOException {
    Path data = server.layout().data();
    try {
      return fetch(segment, data.resolve(SEGMENT_DRAFT), SEGMENT_DRAFT, data);
    } finally {
      server.files().deleteUnsynced(data.resolve(SEGMENT_DRAFT));
    }
  }

  /**
   * Returns the text of a history file in the archive. The command does not run in the data
   * directory here. It would count as a process of the server there (V4), and a role change would
   * wait for it.
   */
  Optional<String> history(TimelineId timeline) throws JobFailed, IOException {
    Path run = server.layout().run();
    Path draft = run.resolve(tool.name() + ".history");
    try {
      return fetch(TimelineHistory.fileName(timeline), draft, ArchiveCommand.pathOf(draft), run)
          ? server.files().read(draft)
          : Optional.empty();
    } finally {
      server.files().deleteUnsynced(draft);
    }
  }

  /**
   * Returns whether the archive has another history than {@code real} under the number of one of
   * its timelines. An empty file only stands for a skipped number.
   */
  boolean contradicts(TimelineHistory real, TimelineId timeline) throws JobFailed, IOException {
    List<WalPosition> expected =
        real.forks().stream().takeWhile(fork -> !fork.timeline().equals(timeline)).toList();
    String archived = expected.isEmpty() ? "" : history(timeline).orElse("");
    try {
      return !archived.isEmpty()
          && !TimelineHistory.parse(timeline, archived).forks().equals(expected);
    } catch (IllegalArgumentException notAHistory) {
      return true;
    }
  }

  /** Like PostgreSQL, this takes a failure of the command to mean that the file is missing. */
  private boolean fetch(String name, Path file, String path, Path directory)
      throws JobFailed, IOException {
    server.files().deleteUnsynced(file);
    String call = "cd \"$4\" && %s 9<.".formatted(script());
    List<String> words =
        List.of("/bin/sh", "-c", call, "sh", name, path, NO_RESTARTPOINT, directory.toString());
    try {
      server.helpers().runBeside(tool, words, "", LIMIT);
    } catch (JobFailed failed) {
      if (failed.code() != ProblemCode.PROGRAM_FAILED) {
        throw failed;
      }
      LOG.atLevel(WalFiles.isSegment(name) ? Level.INFO : Level.DEBUG)
          .log("The archive did not deliver {}: {}", name, failed.getMessage());
      return false;
    }
    return server.files().exists(file);
  }
}
