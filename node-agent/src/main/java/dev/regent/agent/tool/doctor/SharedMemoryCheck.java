package dev.regent.agent.tool.doctor;

import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.linux.process.Commands;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Warns if systemd-logind deletes PostgreSQL's shared memory when its user logs out. */
final class SharedMemoryCheck {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** The highest UID of a system user. RemoveIPC does not apply to system users. */
  private static final int LAST_SYSTEM_UID = 999;

  /**
   * Asks logind for RemoveIPC. Reading logind.conf is not enough, because the default differs
   * between distributions.
   */
  private static final List<String> QUERY =
      List.of(
          "busctl",
          "get-property",
          "org.freedesktop.login1",
          "/org/freedesktop/login1",
          "org.freedesktop.login1.Manager",
          "RemoveIPC");

  private SharedMemoryCheck() {}

  /**
   * Checks a server's user. A server in a container is skipped, because logind does not see the
   * container's shared memory.
   */
  static Optional<Diagnosis> of(LocalPostgres postgres, Path root) {
    if (postgres.container().isPresent()
        || !Files.isDirectory(root.resolve("run/systemd/system"))) {
      return Optional.empty();
    }
    try {
      return of(DataLocation.account(postgres).uid(), QUERY);
    } catch (IOException reportedByTheOtherChecks) {
      return Optional.empty();
    }
  }

  static Optional<Diagnosis> of(int uid, List<String> query) {
    if (Integer.compareUnsigned(uid, LAST_SYSTEM_UID) <= 0) {
      return Optional.empty();
    }
    String setting;
    try {
      if (Commands.output(query, LIMIT).strip().equals("b false")) {
        return Optional.of(Diagnosis.ok("shared memory", "systemd's RemoveIPC is off"));
      }
      setting = "is on";
    } catch (IOException unknown) {
      setting = "may be on (systemd-logind did not answer)";
    }
    return Optional.of(
        Diagnosis.look(
            "shared memory",
            ("PostgreSQL's user is not a system user, and systemd's RemoveIPC %s. It deletes the"
                    + " server's shared memory when that user's last login or cron job ends. Set"
                    + " RemoveIPC=no in /etc/systemd/logind.conf, and restart systemd-logind")
                .formatted(setting)));
  }
}
