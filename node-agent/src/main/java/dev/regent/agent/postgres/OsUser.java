package dev.regent.agent.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The account that PostgreSQL runs as under a root daemon.
 *
 * @param group its own group, which need not be called as the user is
 */
record OsUser(String name, String group, String home, String shell) {
  private static final int FIELDS = 7;

  /**
   * Asks the system, which may know it from elsewhere than /etc/passwd.
   *
   * @throws IOException naming the user when there is none
   */
  static OsUser named(String name) throws IOException {
    Process getent =
        new ProcessBuilder("getent", "passwd", name)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String entry = new String(getent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String[] fields = entry.strip().split(":", -1);
    if (fields.length != FIELDS) {
      throw missing(name);
    }
    return new OsUser(fields[0], fields[3], fields[5], fields[6]);
  }

  static IOException missing(String name) {
    return new IOException(
        "there is no user %s on this machine; make one, or set os-user to another".formatted(name));
  }

  /** In front of a command: become this user. */
  List<String> command() {
    return List.of("setpriv", "--reuid=" + name, "--regid=" + group, "--init-groups");
  }

  /** What a login would set. */
  Map<String, String> variables() {
    return Map.of("HOME", home, "SHELL", shell, "USER", name, "LOGNAME", name);
  }

  /**
   * Empty for a daemon that is not root: it runs PostgreSQL as itself. And for a container, which
   * has users of its own.
   */
  static Optional<OsUser> of(PostgresSettings settings) throws IOException {
    return DurableFiles.isRoot() && settings.container().isEmpty()
        ? Optional.of(named(settings.osUser()))
        : Optional.empty();
  }
}
