package dev.regent.agent.postgres.process;

import dev.regent.agent.os.Account;
import dev.regent.agent.os.Login;
import dev.regent.agent.postgres.layout.PostgresSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The environment of PostgreSQL and its programs: the daemon's own. What {@code archive_command}
 * and extensions call may need what the service was given, as a PATH, a region, or pgBackRest's
 * options.
 */
public final class ProgramEnvironment {
  /** Where a service has no PATH, programs that were installed by hand are found all the same. */
  private static final String USUAL_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /**
   * Stays with the daemon: what would lead libpq and PostgreSQL elsewhere, languages, since
   * messages are read here, and what systemd says to the one process that it started.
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

  /** Empty if the daemon is not root and runs PostgreSQL as itself, and for a container. */
  static Optional<Login> login(PostgresSettings settings) throws IOException {
    return Account.isRoot() && settings.container().isEmpty()
        ? Optional.of(Login.of(settings.osUser()))
        : Optional.empty();
  }

  /**
   * What a program gets.
   *
   * @param daemon the daemon's environment
   * @param user whom the program runs as, when that is another one than the daemon's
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
