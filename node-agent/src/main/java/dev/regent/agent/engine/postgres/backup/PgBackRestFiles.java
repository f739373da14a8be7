package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the files that connect pgBackRest with a server, as PostgreSQL's user. */
record PgBackRestFiles(PostgresSettings settings) {

  /** Writes a configuration file of pgBackRest for this repository and the local server. */
  void configure(Repository repository, Path file) throws BackupFailed {
    Map<String, String> global = repository.configuration();
    global.putIfAbsent("compress-type", "zst");
    global.put("log-level-file", "off");
    global.put("log-level-console", "off");
    global.put("log-level-stderr", "warn");
    global.put("log-timestamp", "n");
    global.put("lock-path", settings.runDirectory().resolve("pgbackrest-lock").toString());
    global.put("spool-path", settings.runDirectory().resolve("pgbackrest-spool").toString());
    Map<String, String> server = new TreeMap<>();
    server.put("pg1-path", settings.dataDirectory().toString());
    server.put("pg1-port", Integer.toString(settings.endpoint().port()));
    server.put("pg1-user", RolePasswords.SUPERUSER_ROLE);
    write(
        file,
        "# Written by Regent; change it with regent backup setup.\n[global]\n%s\n[%s]\n%s"
            .formatted(Repository.lines(global), repository.stanza(), Repository.lines(server)));
  }

  /** Writes the {@code archive_command} for the tool's repository, and records that repository. */
  void archiveWith(PgBackRest tool) throws BackupFailed {
    Layout layout = Layout.of(settings);
    // Use a script: up to version 15, PostgreSQL silently truncates a command after 1023 bytes.
    Path script = layout.run().resolve("pgbackrest-archive.sh");
    write(script, ShellCommands.archive(tool, layout));
    String command = ShellCommands.forSetting(List.of("exec", "sh", script.toString())) + " %p %f";
    write(layout.archiveSettings(), "archive_command = " + Quote.setting(command) + "\n");
    write(layout.repository(), tool.repository().stored());
  }

  /** Removes the recovery settings that pgBackRest leaves in a restored data directory. */
  void removeRecoverySettings(Path directory) throws BackupFailed {
    Path file = directory.resolve("postgresql.auto.conf");
    try {
      String text =
          new String(settings.files().readBytes(file), StandardCharsets.ISO_8859_1)
              .replaceAll(
                  "(?md)^(restore_command =|recovery_target_timeline ="
                      + "|# Recovery settings gen).*\n",
                  "");
      settings.files().write(file, text.getBytes(StandardCharsets.ISO_8859_1));
      settings.files().delete(Layout.recoverySignal(directory));
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }

  private void write(Path file, String text) throws BackupFailed {
    try {
      settings.files().makeDirectory(settings.runDirectory());
      settings.files().writeIfDifferent(file, text);
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }
}
