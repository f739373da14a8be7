package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.layout.Layout;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the shell commands through which PostgreSQL and SSH reach the WAL archive. */
public final class ShellCommands {
  /**
   * Shell code that sets {@code $a} if the file may be archived asynchronously. pgBackRest's
   * background process sends every file that is waiting in pg_wal, and no other. A file outside
   * pg_wal is therefore archived directly. While an empty history file is still unarchived, all
   * files are archived directly, because the background process would send the empty file without
   * checking whether it overwrites a real one (see {@link #archive}).
   */
  private static final String CHOOSE_MODE =
      "case $1 in pg_wal/*) a=y;; *) a=;; esac; for h in pg_wal/*.history; do"
          + " test -s $h || test ! -e $h"
          + " || test -e pg_wal/archive_status/${h#*/}.done || a=; done\n";

  private ShellCommands() {}

  /**
   * Returns the script that archives the file with the path {@code $1} and the name {@code $2}.
   * When a promotion skips timeline numbers, each of them gets an empty history file (see {@code
   * ReservedTimelines}). A node that was lost may have used such a number and archived its real
   * history file, which pgBackRest would overwrite. An empty file is therefore archived only if no
   * repository has a file of that name.
   */
  static String archive(PgBackRest tool, Layout layout) {
    StringBuilder script = new StringBuilder();
    String scratch = quoted(List.of(layout.run().resolve("history").toString()));
    for (PgBackRest one : tool.each()) {
      script.append(
          "test -s \"$1\" || { %s \"$2\" %s; s=$?; test $s = 1 || exit $s; }\n"
              .formatted(quoted(one.command("archive-get")), scratch));
    }
    String push = quoted(tool.command("archive-push"));
    if ("y".equals(tool.repository().options().get("archive-async"))) {
      // pgBackRest records in its spool directory which files it has archived. Such a record is
      // valid only for one repository and one run of the server, so the spool path includes the
      // repository's ID and the postmaster's PID.
      String spool = new BackgroundPush(layout).spoolOption() + tool.repository().id();
      script
          .append(CHOOSE_MODE)
          .append(
              "test $a && read pid <postmaster.pid && exec %s --archive-async %s-$pid \"$1\"\n"
                  .formatted(push, quoted(List.of(spool))));
    }
    return script + "exec " + push + " \"$1\"\n";
  }

  /**
   * Quotes a command for a setting such as {@code archive_command}. PostgreSQL expands {@code %}
   * sequences in it, and then passes it to the shell.
   */
  public static String forSetting(List<String> words) {
    return quoted(words).replace("%", "%%");
  }

  public static String quoted(List<String> words) {
    return words.stream()
        .map(word -> word.matches("[\\w=/.-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
