package dev.regent.agent.linux.systemd;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes the log to standard output. When that is systemd's journal, each line begins with its
 * syslog priority, as in {@code <4>}, which the journal stores and removes (sd-daemon(3)).
 */
public final class JournalAppender extends ConsoleAppender<ILoggingEvent> {
  private final boolean toJournal;

  /** Creates the appender. Logback calls this constructor. */
  public JournalAppender() {
    this(System.getenv(), Path.of("/proc/self/fd/1"));
  }

  JournalAppender(Map<String, String> environment, Path output) {
    this.toJournal = isJournal(environment, output);
  }

  /**
   * Returns whether the output goes to the journal. JOURNAL_STREAM may have been inherited from a
   * parent with another output, so it must match the output's device and inode.
   */
  private static boolean isJournal(Map<String, String> environment, Path output) {
    try {
      String stream =
          Files.getAttribute(output, "unix:dev") + ":" + Files.getAttribute(output, "unix:ino");
      return stream.equals(environment.get("JOURNAL_STREAM"));
    } catch (IOException closed) {
      return false;
    }
  }

  @Override
  protected void writeOut(ILoggingEvent event) throws IOException {
    if (!toJournal) {
      super.writeOut(event);
      return;
    }
    String priority = "<" + LevelToSyslogSeverity.convert(event) + ">";
    String lines =
        new String(getEncoder().encode(event), StandardCharsets.UTF_8)
            .lines()
            .map(line -> priority + line + "\n")
            .collect(Collectors.joining());
    getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
    getOutputStream().flush();
  }
}
