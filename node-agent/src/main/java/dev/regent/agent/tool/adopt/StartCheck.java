package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.process.ProgramEnvironment;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PathControl;
import dev.regent.config.settings.local.WatchdogSettings;
import dev.regent.config.settings.parameters.ServerParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the options, environment variables and unit settings that a running server was started
 * with, and will lose when Regent starts it.
 */
final class StartCheck {
  /**
   * Selects the command-line settings whose value is neither in a file nor the default. Regent sets
   * cluster_name itself, and does not need external_pid_file. No file can override the command
   * line, so Regent could not change a synchronous_standby_names that is there.
   */
  private static final String ONLY_ON_COMMAND_LINE =
      "RESET synchronous_commit; RESET default_transaction_read_only;"
          + " SELECT name FROM pg_settings s WHERE source = 'command line'"
          + " AND name NOT IN ('cluster_name', 'external_pid_file')"
          + " AND (name = 'synchronous_standby_names' OR NOT coalesce("
          + "(SELECT bool_or(f.setting IN (s.setting, current_setting(s.name)))"
          + " FROM pg_file_settings f WHERE lower(f.name) = lower(s.name)),"
          + " setting IS NOT DISTINCT FROM boot_val)) ORDER BY 1";

  /**
   * The environment variables that need no warning, because shells, sudo and systemd set them for
   * every program.
   */
  private static final Pattern ORDINARY =
      Pattern.compile(
          "PATH|HOME|USER|LOGNAME|SHELL|HOSTNAME|TERM|COLORTERM|LS_COLORS|LESS.*|HIST.*"
              + "|(SUDO|SSH|XDG|DBUS|MEMORY_PRESSURE)_.*|PIDFILE|.*_DIRECTORY");

  private StartCheck() {}

  static List<Finding> ofOptions(PlainSql sql, int major, Set<String> configured)
      throws IOException {
    List<String> names =
        sql.settings(ONLY_ON_COMMAND_LINE).stream()
            .map(List::getFirst)
            .filter(name -> !ServerParameters.isOwned(name) || ServerParameters.protectsData(name))
            .filter(name -> !configured.contains(name))
            .filter(name -> !ServerParameters.fixed(major).containsKey(name))
            .toList();
    List<Finding> findings = new ArrayList<>();
    for (String name : names.stream().filter(ServerParameters::protectsData).toList()) {
      findings.add(
          Finding.obstacle(
                  "%s is on PostgreSQL's command line, which Regent does not keep".formatted(name))
              .endedBy(
                  ServerParameters.isOwned(name)
                      ? "move it to postgresql.conf, and restart PostgreSQL"
                      : "put the same value into postgresql.conf"));
    }
    findings.addAll(
        lost(
            names.stream().filter(name -> !ServerParameters.protectsData(name)).toList(),
            "these settings on its command line",
            "put them into postgresql.conf"));
    return findings;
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

  /**
   * Warns if Patroni could open the kernel watchdog and Regent is not to use it. Patroni uses the
   * device without being told, so its files need not show that.
   */
  static List<Finding> ofWatchdog(WatchdogSettings watchdog, PostgresSettings server)
      throws IOException {
    Path device = Path.of(watchdog.device());
    boolean wasUsable =
        watchdog.mode() == WatchdogSettings.Mode.OFF
            && server.files().exists(server.dataDirectory().resolve("patroni.dynamic.json"))
            && server.files().exists(device)
            && PathControl.of(device).changeableBy(server.account()).isPresent();
    return wasUsable
        ? List.of(
            Finding.warning(
                    "Patroni may have used the watchdog %s, and Regent will not".formatted(device))
                .endedBy("to keep it, set regent.node.watchdog.mode = automatic"))
        : List.of();
  }

  private static List<Finding> lost(List<String> names, String what, String remedy) {
    String text = "Regent will start PostgreSQL without " + what + ": " + String.join(", ", names);
    return names.isEmpty() ? List.of() : List.of(Finding.warning(text).endedBy(remedy));
  }

  /** Refuses to let the default of listen-addresses open a server to further networks. */
  static Optional<Finding> ofListenAddresses(String current) {
    boolean isOpen =
        Stream.of(current.split(",", -1))
            .map(String::strip)
            .anyMatch(List.of("*", "0.0.0.0", "::")::contains);
    return Optional.of(
            Finding.obstacle(
                    "it listens only on '%s', and Regent would start it on all addresses"
                        .formatted(Quote.forMessage(current)))
                .endedBy(
                    "set listen-addresses in regent.node.postgres: to that list, which must cover"
                        + " this node's address and any VIP, or to \"*\""))
        .filter(_ -> !isOpen);
  }
}
