package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.auth.HbaReloader;
import dev.regent.agent.engine.postgres.hba.HbaRules;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates proposed settings with the binaries and views of this node's PostgreSQL (M14, M16). The
 * settings in force do not change. The validation needs a running server only for new libraries and
 * {@code pg_hba.conf} rules, so a setting that keeps the server from starting can still be
 * reverted.
 */
public record SettingsValidator(ServerContext server, HbaReloader rules) {
  private static final List<String> LIBRARIES =
      List.of("shared_preload_libraries", "session_preload_libraries", "local_preload_libraries");

  /** Returns one sentence for each problem. */
  public List<String> problems(ServerSettings settings) {
    try {
      ServerSettings now = SharedSettings.written(server.layout());
      Set<String> changed = changed(now, settings);
      List<String> problems = new ArrayList<>(parameters(settings, changed));
      if (problems.isEmpty()) {
        problems.addAll(missingLibraries(settings, changed));
      }
      if (settings.accessRules().isPresent() && !settings.accessRules().equals(now.accessRules())) {
        accessRules(settings.accessRules().get()).ifPresent(problems::add);
      }
      return List.copyOf(problems);
    } catch (JobFailed | IOException failed) {
      return List.of(
          ("PostgreSQL could not be asked: %s; to go on without it: regent set-node --node %s"
                  + " --maintenance yes")
              .formatted(failed.getMessage(), server.settings().node()));
    }
  }

  /** Returns the names of the settings that are added, changed or reset. */
  private static Set<String> changed(ServerSettings now, ServerSettings next) {
    return Stream.of(now, next)
        .flatMap(one -> one.parameters().keySet().stream())
        .filter(name -> !Objects.equals(now.parameters().get(name), next.parameters().get(name)))
        .collect(Collectors.toSet());
  }

  private List<String> parameters(ServerSettings settings, Set<String> changed) throws IOException {
    TrialSettings trial = TrialSettings.write(server, settings);
    Set<String> here = new HashSet<>(changed);
    here.removeAll(server.settings().extraSettings().keySet());
    try {
      // Asking for any one setting validates them all, because postgres prints no value if any
      // value is invalid or any name is unknown.
      var _ = trial.value("port");
      return new StartRequirements(trial, here).problems();
    } catch (JobFailed refused) {
      return List.of(reason(String.valueOf(refused.getMessage())));
    }
  }

  /** Extracts PostgreSQL's messages, without their log prefixes and the trial file's name. */
  public static String reason(String output) {
    return output
        .lines()
        .filter(line -> line.matches(".*(LOG|ERROR|HINT|DETAIL): .*"))
        .map(line -> line.replaceFirst(".*?(LOG|ERROR|HINT|DETAIL): +", ""))
        .map(line -> line.replaceFirst(" in file \".*", ""))
        .reduce((first, next) -> first + "; " + next)
        .orElse(output);
  }

  /**
   * Returns the preload libraries that are not installed. Without one of them, the server would
   * fail to start or refuse every login.
   */
  private List<String> missingLibraries(ServerSettings settings, Set<String> changed)
      throws JobFailed {
    List<String> missing = new ArrayList<>();
    for (String setting : LIBRARIES) {
      String names = settings.parameters().getOrDefault(setting, "");
      for (String name : names.split("[, ]+", -1)) {
        if (changed.contains(setting) && !name.isBlank() && !isThere(name)) {
          missing.add("%s: library %s is not installed here".formatted(setting, name));
        }
      }
    }
    return missing;
  }

  private boolean isThere(String name) throws JobFailed {
    String plain = name.replace("\"", "").replace("$libdir/", "");
    try (SqlSession session = server.sessions().beside()) {
      Path directory =
          Path.of(session.value("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'"));
      Path file = directory.resolve(plain);
      return server.files().exists(file)
          || server.files().exists(file.resolveSibling(file.getFileName() + ".so"));
    }
  }

  private Optional<String> accessRules(String text) throws JobFailed, IOException {
    Path file = server.layout().trialRules();
    server.files().replaceIfDifferent(file, text + "\n");
    try (SqlSession session = server.sessions().beside()) {
      return rules
          .problem(session, HbaRules.read(server.files(), file, Versions.of(server.layout())))
          .map(problem -> problem.replace(file.toString(), "access rules"));
    } finally {
      server.files().deleteUnsynced(file);
    }
  }
}
