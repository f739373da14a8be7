package dev.regent.agent.adopt;

import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.process.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** PostgreSQL's own program for servers. */
final class PgCtl {
  private PgCtl() {}

  /** As the user that runs PostgreSQL; returns when it is stopped, started or told. */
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
