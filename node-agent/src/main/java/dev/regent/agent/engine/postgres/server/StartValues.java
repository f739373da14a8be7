package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The values that settings would have if the server started now. Each value costs one run of
 * postgres, and a start needs eight, so the answers are cached until a configuration file changes.
 */
public final class StartValues {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Map<String, String> answers = new HashMap<>();
  private Optional<String> answeredFor = Optional.empty();

  /**
   * Returns a setting's value as {@code postgres -C} prints it: a number is in the setting's base
   * unit, such as blocks for {@code shared_buffers}.
   *
   * @throws JobFailed {@code setting-failed} with PostgreSQL's message, if a file is invalid
   */
  synchronized String of(ServerContext server, String setting) throws JobFailed, IOException {
    // A container may have files that are invisible from here, so nothing is cached for it.
    Optional<String> files =
        server.settings().container().isPresent()
            ? Optional.empty()
            : SettingsFiles.text(server.layout());
    if (files.isEmpty() || !files.equals(answeredFor)) {
      answers.clear();
      answeredFor = files;
    }
    String answer = answers.get(setting);
    if (answer == null) {
      answer = ask(server, setting);
      answers.put(setting, answer);
    }
    return answer;
  }

  private static String ask(ServerContext server, String setting) throws JobFailed, IOException {
    List<String> command = new ArrayList<>();
    command.add(server.settings().program("postgres"));
    command.addAll(RegentSettings.arguments(server.layout()));
    command.addAll(List.of("-C", setting));
    return valueIn(server.helpers().runBeside(Tool.SETTING, command, "", LIMIT));
  }

  /**
   * Returns the value from the output of {@code postgres -C}. It is the last line, which may be
   * empty, and warnings may precede it.
   */
  public static String valueIn(String output) {
    return output.lines().toList().getLast().strip();
  }
}
