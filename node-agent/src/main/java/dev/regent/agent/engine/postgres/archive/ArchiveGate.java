package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.backup.ShellCommands;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which files a managed server may read from the WAL archive (A3).
 *
 * <p>The server's command line overrides every {@code restore_command}. It normally sets an empty
 * one, so that the server neither follows a timeline from the archive nor waits for the archive. If
 * the gate is open at the start, the setting calls a script in the run directory instead. That
 * script runs the operator's command for the listed segments, and never for a history file.
 *
 * <p>Closing the gate takes effect without a reload, and ends a call that is running.
 */
public record ArchiveGate(ServerContext server) {
  private static final Pattern BACKUP_START =
      Pattern.compile("START WAL LOCATION: \\S+ \\(file ([0-7][0-9A-F]{23})\\)");

  /**
   * Segments of one timeline, from {@code first} up to but not including {@code end}. Both are a
   * {@link #place}.
   */
  record Range(TimelineId timeline, long first, long end) {}

  /** Returns the last 16 digits of a segment's name, which ascend with its position. */
  static long place(String segment) {
    return Long.parseLong(segment.substring(segment.length() - 16), 16);
  }

  /**
   * Returns the {@code restore_command} for a start. Every failure becomes the status 1, because
   * PostgreSQL exits if the command is killed.
   */
  public String setting() {
    return server.files().exists(script()) ? call() : "";
  }

  private String call() {
    String script = ShellCommands.forSetting(List.of(script().toString()));
    return "test -s %1$s && /bin/sh %1$s %%f %%p %%r || exit 1".formatted(script);
  }

  /** Returns whether a server is running that must be restarted before it can use the archive. */
  public boolean needsRestart() {
    return server
        .processes()
        .postmaster()
        .flatMap(postmaster -> ProcessStat.commandLine(postmaster.pid()))
        .filter(arguments -> !arguments.contains(call()))
        .isPresent();
  }

  void open(RestoreCommand command, List<Range> ranges) throws IOException {
    StringBuilder text = new StringBuilder("# Written by Regent.\ncase $1 in\n*.*) exit 1;;\n");
    for (Range range : ranges) {
      text.append(
          "%08X*) first=%d end=%d;;\n"
              .formatted(range.timeline().number(), range.first(), range.end()));
    }
    text.append("*) exit 1;;\nesac\nplace=$((0x${1#????????}))\n")
        .append("test $place -ge $first && test $place -lt $end || exit 1\n")
        .append(command.script())
        .append('\n');
    server.files().replaceIfDifferent(script(), text.toString());
  }

  /**
   * Prepares a start without an upstream. The gate is closed, except for a backup that an operator
   * has restored into the data directory. Such a backup cannot become consistent without the
   * archive, so it gets the segments of its own timeline.
   */
  public void prepareStartAlone() throws JobFailed, IOException {
    close();
    Path label = server.layout().data().resolve("backup_label");
    Matcher start = BACKUP_START.matcher(server.files().read(label).orElse(""));
    Optional<RestoreCommand> command = start.find() ? RestoreCommand.of(server) : Optional.empty();
    if (command.isPresent()) {
      String first = start.group(1);
      open(
          command.get(),
          List.of(new Range(WalFiles.timelineOf(first), place(first), Long.MAX_VALUE)));
    }
  }

  /**
   * Refuses all files from now on, and ends a running call. The script is emptied first and deleted
   * last, so that the next daemon repeats an interrupted attempt.
   */
  public void close() throws IOException {
    if (server.files().exists(script())) {
      server.files().replaceIfDifferent(script(), "");
      server.processes().killRestoring();
      server.files().deleteUnsynced(script());
    }
  }

  private Path script() {
    return server.layout().run().resolve("restore.sh");
  }
}
