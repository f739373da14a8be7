package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.process.ProgramEnvironment;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.config.settings.parameters.ServerParameters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the options, environment variables and unit settings that a running server was started
 * with, and will lose when Regent starts it.
 */
final class StartCheck {
  /**
   * Selects the command-line settings whose value is in no configuration file. Regent sets
   * cluster_name itself, and does not need external_pid_file.
   */
  private static final String ONLY_ON_COMMAND_LINE =
      "SELECT name FROM pg_settings s WHERE source = 'command line'"
          + " AND name NOT IN ('cluster_name', 'external_pid_file') AND NOT EXISTS"
          + " (SELECT FROM pg_file_settings f WHERE lower(f.name) = lower(s.name)"
          + " AND f.setting IN (s.setting, current_setting(s.name))) ORDER BY 1";

  /**
   * The environment variables that need no warning, because shells, sudo and systemd set them for
   * every program.
   */
  private static final Pattern ORDINARY =
      Pattern.compile(
          "PATH|HOME|USER|LOGNAME|SHELL|HOSTNAME|TERM|COLORTERM|LS_COLORS|LESS.*|HIST.*"
              + "|(SUDO|SSH|XDG|DBUS|MEMORY_PRESSURE)_.*|PIDFILE|.*_DIRECTORY");

  private StartCheck() {}

  static List<Finding> ofOptions(PlainSql sql, int major) throws IOException {
    List<String> names =
        sql.rows(ONLY_ON_COMMAND_LINE).stream()
            .map(List::getFirst)
            .filter(name -> !ServerParameters.isOwned(name))
            .filter(name -> !ServerParameters.fixed(major).containsKey(name))
            .toList();
    return lost(names, "these settings on its command line", "put them into postgresql.conf");
  }

  /**
   * Returns warnings about the environment variables and systemd unit settings that would be lost.
   * Regent does not copy the server's variables into its own service, because the daemon runs as
   * root, and the programs that it starts would inherit them.
   */
  static List<Finding> ofMachine(Postmaster server) throws IOException {
    List<String> variables =
        server.variableNames().stream()
            .filter(ProgramEnvironment::isPassedOn)
            .filter(name -> !ORDINARY.matcher(name).matches())
            .toList();
    List<Finding> findings =
        new ArrayList<>(
            lost(
                variables,
                "these environment variables",
                "systemctl edit regent, and add an Environment= line for each that it needs"));
    if (server.unit().isPresent()) {
      findings.addAll(
          lost(
              new Unit(server.unit().get()).localFiles(),
              "the limits, dependencies and commands in these files",
              "systemctl edit regent, and add those that it needs"));
    }
    return findings;
  }

  private static List<Finding> lost(List<String> names, String what, String remedy) {
    String text = "Regent will start PostgreSQL without " + what + ": " + String.join(", ", names);
    return names.isEmpty() ? List.of() : List.of(Finding.warning(text).endedBy(remedy));
  }
}
