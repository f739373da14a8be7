package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code pg_ctl}. */
final class PgCtl {
  private PgCtl() {}

  /** Runs an action as PostgreSQL's user, and waits for it to complete unless it is a reload. */
  static void run(PostgresSettings settings, String what, String... more) throws IOException {
    List<String> command = new ArrayList<>(settings.byHand());
    command.addAll(
        List.of(settings.program("pg_ctl"), what, "-D", settings.dataDirectory().toString(), "-s"));
    if (!what.equals("reload")) {
      command.add("-w");
    }
    command.addAll(List.of(more));
    Commands.run(command);
  }
}
