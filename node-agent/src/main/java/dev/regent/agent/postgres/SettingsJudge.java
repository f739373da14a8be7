package dev.regent.agent.postgres;

import dev.regent.protocol.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Has this node's PostgreSQL judge settings that are not in force, by its own programs and views
 * (M14, M16). Nothing that the server reads changes.
 */
record SettingsJudge(ServerContext server, UserRules rules) {
  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final List<String> LIBRARIES =
      List.of("shared_preload_libraries", "session_preload_libraries", "local_preload_libraries");

  /** One sentence for each thing that is wrong. */
  List<String> problems(ServerSettings settings) {
    List<String> problems = new ArrayList<>();
    try (SqlSession session = server.sessions().beside()) {
      parameters(session, settings).ifPresent(problems::add);
      if (problems.isEmpty()) {
        problems.addAll(missingLibraries(session, settings));
      }
      if (settings.accessRules().isPresent()) {
        accessRules(session, settings.accessRules().get()).ifPresent(problems::add);
      }
    } catch (JobFailed | IOException failed) {
      problems.add("PostgreSQL could not be asked: " + failed.getMessage());
    }
    return problems;
  }

  /** An invalid value or an unknown name keeps the program from saying any value. */
  private Optional<String> parameters(SqlSession session, ServerSettings settings)
      throws JobFailed, IOException {
    Path shared = server.layout().run().resolve("trial_settings.conf");
    Path config = server.layout().run().resolve("trial.conf");
    server.files().writeIfDifferent(shared, SharedSettings.text(settings));
    server
        .files()
        .writeIfDifferent(
            config, server.config().text(Versions.of(server.layout().data()), shared));
    for (String risen : Floors.SETTINGS) {
      Optional<String> lower = lowers(session, config, risen, settings);
      if (lower.isPresent()) {
        return lower;
      }
    }
    return value(config, "port").problem();
  }

  /** What the program said: the value, or why there is none. */
  private record Said(String value, Optional<String> problem) {}

  private Said value(Path config, String name) throws IOException {
    List<String> command = new ArrayList<>(List.of(server.settings().program("postgres")));
    command.addAll(List.of("-D", server.layout().data().toString()));
    command.addAll(List.of("-c", "config_file=" + config, "-C", name));
    try {
      String output = server.helpers().runBeside("trial", command, "", LIMIT);
      return new Said(output.strip().lines().toList().getLast().strip(), Optional.empty());
    } catch (JobFailed refused) {
      return new Said("", Optional.of(reason(String.valueOf(refused.getMessage()))));
    }
  }

  /** PostgreSQL's own words, without what leads to this file and to its log. */
  private static String reason(String output) {
    return output
        .lines()
        .filter(line -> line.matches(".*(LOG|ERROR|HINT|DETAIL): .*"))
        .map(line -> line.replaceFirst(".*?(LOG|ERROR|HINT|DETAIL): +", ""))
        .map(line -> line.replaceFirst(" in file \".*", ""))
        .reduce((first, next) -> first + "; " + next)
        .orElse(output);
  }

  /** M15: every start is a recovery, which refuses less than there was. */
  private Optional<String> lowers(
      SqlSession session, Path config, String name, ServerSettings settings)
      throws JobFailed, IOException {
    String now = session.value("SELECT setting FROM pg_settings WHERE name = '" + name + "'");
    if (!settings.parameters().containsKey(name)) {
      return Optional.empty();
    }
    Said next = value(config, name);
    return next.problem().isEmpty() && Integer.parseInt(next.value()) < Integer.parseInt(now)
        ? Optional.of(
            "%s is %s and can only rise: a standby that has less than its primary had stops"
                .formatted(name, now))
        : next.problem();
  }

  /** Without one of them the server would not start, or refuse every login. */
  private List<String> missingLibraries(SqlSession session, ServerSettings settings)
      throws JobFailed {
    List<String> missing = new ArrayList<>();
    for (String setting : LIBRARIES) {
      String names = settings.parameters().getOrDefault(setting, "");
      for (String name : names.split("[, ]+", -1)) {
        if (!name.isBlank() && !isThere(session, name)) {
          missing.add("%s: library %s is not installed here".formatted(setting, name));
        }
      }
    }
    return missing;
  }

  private boolean isThere(SqlSession session, String name) throws JobFailed {
    String plain = name.replace("\"", "").replace("$libdir/", "");
    Path directory =
        Path.of(session.value("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'"));
    Path file = directory.resolve(plain);
    return Files.exists(file) || Files.exists(file.resolveSibling(file.getFileName() + ".so"));
  }

  private Optional<String> accessRules(SqlSession session, String text)
      throws JobFailed, IOException {
    Path file = server.layout().run().resolve("trial_hba.conf");
    server.files().writeIfDifferent(file, text + "\n");
    return rules
        .problem(session, HbaRules.read(file, Versions.of(server.layout().data())))
        .map(problem -> problem.replace(file.toString(), "access rules"));
  }
}
