package dev.regent.agent.guard;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one guard, shared by the guard and the daemon that starts it.
 *
 * @param dataDirectory the directory that the guard protects. Only its parent must already exist.
 * @param runDirectory holds the socket and the log, and may be lost at a reboot
 * @param stateDirectory holds the session counter and the paused flag, and must survive a reboot
 *     (H6)
 * @param launcher the prefix of the java command that detaches the guard from the daemon. If a
 *     service manager kills whole control groups, the launcher must also move the guard out of the
 *     daemon's group, as {@code systemd-run --scope --collect setsid --fork} does, so that one kill
 *     cannot hit both processes (H3).
 * @param account the user that runs PostgreSQL
 */
public record GuardSettings(
    NodeId node,
    Path dataDirectory,
    Path runDirectory,
    Path stateDirectory,
    Optional<VipSettings> vip,
    Optional<WatchdogSettings> watchdog,
    List<String> launcher,
    ServerKind kind,
    Account account) {
  /** A launcher that gives the guard a Unix session of its own and makes it a child of init. */
  public static final List<String> OWN_SESSION = List.of("setsid", "--fork");

  public GuardSettings {
    dataDirectory = dataDirectory.toAbsolutePath().normalize();
    runDirectory = runDirectory.toAbsolutePath().normalize();
    stateDirectory = stateDirectory.toAbsolutePath().normalize();
    launcher = List.copyOf(launcher);
  }

  /** Returns access to the data directory and to the lock file beside it. */
  public PostgresFiles postgresFiles() {
    return new PostgresFiles(() -> account, dataDirectory);
  }

  /** Returns the same settings with another launcher. */
  public GuardSettings launchedBy(List<String> command) {
    return new GuardSettings(
        node, dataDirectory, runDirectory, stateDirectory, vip, watchdog, command, kind, account);
  }

  /**
   * The addresses that move with the primary (P1).
   *
   * @param addresses the addresses with their prefix lengths, such as {@code 10.0.0.5/24}
   * @param device the network interface
   */
  public record VipSettings(List<String> addresses, String device) {
    public VipSettings {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * The settings of the kernel watchdog (H4).
   *
   * @param device the device file, such as {@code /dev/watchdog}
   * @param required whether a promotion requires the watchdog
   * @param timeout how long after a feed the kernel resets the machine, in whole seconds as the
   *     drivers require
   * @param guardBudget the time between the guard's deadline and the end of the lease
   */
  public record WatchdogSettings(
      Path device, boolean required, Duration timeout, Duration guardBudget) {
    /**
     * Returns the watchdog's timeout for a lease of this duration. It is half of the duration, so
     * that feeding continues despite one or two lost renewals, but at least one second. A feed is
     * allowed only while the timeout would expire by the end of the lease. If the lease is barely
     * longer than a second, that is never the case, and the guard reports the watchdog as
     * unavailable.
     */
    public static Duration timeoutFor(Duration ttl) {
      return Duration.ofSeconds(Math.max(1, ttl.toSeconds() / 2));
    }
  }
}
