package dev.regent.agent.engine.postgres.process;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.Login;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The environment of PostgreSQL and its tools, which is derived from the daemon's. Programs that
 * {@code archive_command} or extensions call may need the service's variables, such as PATH, a
 * cloud region or pgBackRest's options.
 */
public final class ProgramEnvironment {
  /** The PATH for a service that has none. It includes locally installed programs. */
  private static final String USUAL_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /**
   * The variables that are not passed on: those that would redirect libpq or PostgreSQL, those that
   * set the locale (Regent parses the programs' messages), and those that systemd or a shell sets
   * for the daemon alone.
   */
  private static final Pattern OWN =
      Pattern.compile(
          "PG(?!BACKREST).*|LANG|LANGUAGE|LC_.*|NOTIFY_SOCKET|WATCHDOG_.*|LISTEN_.*|MAINPID"
              + "|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_.*|MAIL|PWD|OLDPWD|SHLVL|_");

  private ProgramEnvironment() {}

  /** Returns whether PostgreSQL inherits this variable from the daemon. */
  public static boolean isPassedOn(String name) {
    return !OWN.matcher(name).matches();
  }

  /**
   * Returns the operating system account of PostgreSQL's user. It is empty if the server runs in a
   * container, or if the daemon is not root and therefore runs PostgreSQL as its own user.
   */
  static Optional<Login> login(PostgresSettings settings) throws IOException {
    return Account.isRoot() && settings.container().isEmpty()
        ? Optional.of(Login.of(settings.osUser()))
        : Optional.empty();
  }

  /**
   * Returns the environment of a child program.
   *
   * @param daemon the daemon's environment
   * @param user the user that runs the program, if that is not the daemon's user
   */
  static Map<String, String> of(Map<String, String> daemon, Optional<Login> user) {
    Map<String, String> variables = new TreeMap<>(daemon);
    variables.keySet().removeIf(name -> !isPassedOn(name));
    variables.putIfAbsent("PATH", USUAL_PATH);
    variables.put("LC_ALL", "C");
    user.map(Login::variables).ifPresent(variables::putAll);
    return variables;
  }
}
