package dev.regent.agent.postgres.server;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.process.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What settings a server would have that starts now. PostgreSQL tells one for each process that is
 * asked, and a start needs eight: so its answers are kept while no file of settings changes.
 */
public final class StartValues {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Map<String, String> answers = new HashMap<>();
  private Optional<String> answeredFor = Optional.empty();

  /**
   * In the setting's own unit.
   *
   * @throws JobFailed {@code setting-failed} with PostgreSQL's words, when a file is invalid
   */
  synchronized String of(ServerContext server, String setting) throws JobFailed, IOException {
    // A container has files that are not seen from here.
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

  /** Of {@code postgres -C}: the last line, which may be empty. Warnings may come before it. */
  public static String valueIn(String output) {
    return output.lines().toList().getLast().strip();
  }
}
