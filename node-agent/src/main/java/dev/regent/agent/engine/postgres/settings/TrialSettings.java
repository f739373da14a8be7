package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.StartValues;
import dev.regent.protocol.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Proposed settings in files that no server reads, and the values that they would give at a start.
 */
record TrialSettings(ServerContext server, Path config) {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  static TrialSettings write(ServerContext server, ServerSettings settings) throws IOException {
    Path shared = server.layout().run().resolve("trial_settings.conf");
    Path config = server.layout().run().resolve("trial.conf");
    server.files().writeIfDifferent(shared, SharedSettings.text(settings));
    server
        .files()
        .writeIfDifferent(config, server.config().text(Versions.of(server.layout()), shared));
    return new TrialSettings(server, config);
  }

  /**
   * Returns a setting's value as {@code postgres -C} prints it: a number is in the setting's base
   * unit, such as blocks for {@code shared_buffers}.
   *
   * @throws JobFailed with PostgreSQL's message, if any name or value in the files is invalid
   */
  String value(String name) throws JobFailed, IOException {
    List<String> command = new ArrayList<>(List.of(server.settings().program("postgres")));
    command.addAll(List.of("-D", server.layout().data().toString()));
    command.addAll(List.of("-c", "config_file=" + config, "-C", name));
    return StartValues.valueIn(run(command));
  }

  long number(String name) throws JobFailed, IOException {
    return Long.parseLong(value(name));
  }

  /** Runs a program as the server's user, and returns its output. */
  String run(List<String> command) throws JobFailed, IOException {
    return server.helpers().runBeside(Tool.TRIAL, command, "", LIMIT);
  }
}
