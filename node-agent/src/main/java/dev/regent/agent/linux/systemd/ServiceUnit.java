package dev.regent.agent.linux.systemd;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.linux.process.Commands;
import dev.regent.protocol.DatabaseName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The systemd service that runs this daemon. A unit file cannot know where the data directories
 * are, so the daemon declares their mounts to systemd itself.
 *
 * @param name for example regent.service
 * @param systemdRun the program that creates transient units
 */
public record ServiceUnit(String name, String systemdRun) {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceUnit.class);

  /**
   * How long to wait for the mounts. This is shorter than the unit's TimeoutStartSec, and longer
   * than systemd's own timeouts for a device and a mount.
   */
  private static final Duration MOUNT_LIMIT = Duration.ofMinutes(4);

  /**
   * A shell script that starts the guard in its own systemd scope, or without a scope if that
   * fails. {@code Delegate=yes} keeps systemd from stopping the whole scope after an OOM kill.
   */
  private static final String IN_SCOPE =
      """
      unit=$1 service=$2 mounts=$3; shift 3
      "$0" --scope --quiet --collect --unit="$unit" --description="Regent guard and PostgreSQL" \
      -p Before="$service" -p After="network-online.target docker.service" \
      -p RequiresMountsFor="$mounts" -p TasksMax=infinity -p Delegate=yes \
      setsid --fork "$@" || exec setsid --fork "$@"
      """;

  /**
   * Returns the service named in REGENT_UNIT, or empty if the unit file has not set that variable.
   */
  public static Optional<ServiceUnit> of(Map<String, String> environment) {
    return Optional.ofNullable(environment.get("REGENT_UNIT"))
        .filter(name -> !name.isEmpty())
        .map(name -> new ServiceUnit(name, "systemd-run"));
  }

  /**
   * Has systemd mount the volumes of these directories, and waits for them. If systemd-run does not
   * work at all, this only logs a warning.
   *
   * @throws IOException when a volume cannot be mounted
   */
  public void awaitMounts(List<Path> directories) throws IOException {
    try {
      runScope(List.of("-p", "RequiresMountsFor=" + quoted(directories)));
    } catch (IOException failed) {
      if (canCreateScopes()) {
        throw new IOException(
            ("a volume of %s could not be mounted; see \"systemctl list-units --type=mount --all\"."
                    + " Regent starts as soon as it is mounted")
                .formatted(quoted(directories)),
            failed);
      }
    }
  }

  /**
   * Returns settings that start the guard, and thus its PostgreSQL, in a separate systemd scope.
   * Both then survive restarts of the service, and systemd does not treat them as left-over
   * processes. At shutdown systemd stops the service, then the scope, and only then unmounts the
   * data volume.
   */
  public GuardSettings inOwnScope(GuardSettings guard, DatabaseName database) {
    String scope = "regent-guard-%s-%d.scope".formatted(database, ProcessHandle.current().pid());
    String mounts = quoted(List.of(guard.dataDirectory(), guard.stateDirectory()));
    return guard.launchedBy(List.of("/bin/sh", "-c", IN_SCOPE, systemdRun, scope, name, mounts));
  }

  private boolean canCreateScopes() {
    try {
      runScope(List.of());
      return true;
    } catch (IOException unusable) {
      LOG.warn("cannot check that the data volumes are mounted: {}", unusable.getMessage());
      return false;
    }
  }

  private void runScope(List<String> properties) throws IOException {
    List<String> command = new ArrayList<>(List.of(systemdRun, "--scope", "--quiet", "--collect"));
    command.add("--description=Regent's check of its volumes");
    command.addAll(properties);
    command.add("true");
    var _ = Commands.output(command, MOUNT_LIMIT);
  }

  private static String quoted(List<Path> paths) {
    return paths.stream()
        .map(path -> path.toAbsolutePath().normalize().toString())
        .map(path -> '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
        .collect(Collectors.joining(" "));
  }
}
