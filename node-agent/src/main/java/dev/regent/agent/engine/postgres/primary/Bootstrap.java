package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates the database cluster in a temporary directory beside the data directory, and renames it
 * into place once it is complete.
 *
 * <p><b>Failure modes.</b> After an interruption at any point, the temporary directory, which only
 * Regent uses, is removed and created again. The data directory is either complete or absent.
 */
public record Bootstrap(ServerContext server) {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  public void run() throws JobFailed, IOException {
    DataDirectory directory = DataDirectory.of(server);
    if (!directory.isAbsent()) {
      directory.requireOurs();
      return;
    }
    directory.requirePlace();
    Path side = server.layout().sibling("init");
    server.files().deleteTree(side);
    server.files().makeDirectory(side);
    initdb(side);
    createRoles(side);
    directory.mark(side);
    directory.replaceAbsent(side);
  }

  private void initdb(Path side) throws JobFailed, IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(server.settings().program("initdb"), "-D", side.toString()));
    command.addAll(List.of("-U", "postgres", "-E", "UTF8", "--locale=C.UTF-8"));
    command.addAll(List.of("--data-checksums", "--auth-host=scram-sha-256", "--auth-local=peer"));
    try {
      server.helpers().run(Tool.INITDB, command, LIMIT);
    } catch (JobFailed failed) {
      if (!String.valueOf(failed.getMessage()).contains("invalid locale name")) {
        throw failed;
      }
      command.replaceAll(word -> word.startsWith("--locale=") ? "--no-locale" : word);
      server.helpers().run(Tool.INITDB, command, LIMIT);
    }
  }

  /** Creates Regent's roles in single-user mode, so that no client can connect yet. */
  private void createRoles(Path side) throws JobFailed, IOException {
    List<String> command =
        List.of(server.settings().program("postgres"), "--single", "-D", side.toString());
    List<String> whole = new ArrayList<>(command);
    for (String setting : RecoveryMinimums.SETTINGS) {
      // Store the user's value in pg_control now. Every later start begins in recovery, which needs
      // at least the value in pg_control. If initdb's default stayed there, a lower value could not
      // take effect.
      String value = server.settings().extraSettings().get(setting);
      if (value != null) {
        whole.addAll(List.of("-c", setting + "=" + value));
      }
    }
    whole.addAll(List.of("-c", "exit_on_error=on", "postgres"));
    String output =
        server
            .helpers()
            .run(
                Tool.ROLES,
                whole,
                Sql.join("\n", new Roles(server.settings().secrets()).creation()).text() + "\n",
                LIMIT);
    if (output.contains("ERROR:")) {
      throw JobFailed.retry(ProblemCode.ROLES_FAILED, "roles were not created: " + output);
    }
  }
}
