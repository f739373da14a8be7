package dev.regent.agent.linux.files;

import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A user's entry in the system's user database. */
public record Login(String name, int uid, int gid, String home, String shell) {
  private static final int FIELDS = 7;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /**
   * Looks a name or a number up with {@code getent}, which also knows users from LDAP or SSSD.
   *
   * @throws IOException if there is no such user
   */
  public static Login of(String user) throws IOException {
    String missing =
        "there is no user %s on this machine; create it, or set os-user to an existing user"
            .formatted(user);
    String[] fields;
    try {
      fields =
          Commands.output(List.of("getent", "--", "passwd", user), LIMIT).strip().split(":", -1);
    } catch (IOException notFound) {
      throw new IOException(missing, notFound);
    }
    if (fields.length != FIELDS) {
      throw new IOException(missing);
    }
    int uid = Integer.parseUnsignedInt(fields[2]);
    return new Login(fields[0], uid, Integer.parseUnsignedInt(fields[3]), fields[5], fields[6]);
  }

  /** The environment variables that a login would set. */
  public Map<String, String> variables() {
    return Map.of("HOME", home, "SHELL", shell, "USER", name, "LOGNAME", name);
  }
}
