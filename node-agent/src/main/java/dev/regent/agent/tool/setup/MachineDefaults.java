package dev.regent.agent.tool.setup;

import dev.regent.agent.daemon.startup.InstalledServers;
import dev.regent.agent.daemon.startup.PostgresPrograms;
import dev.regent.agent.engine.postgres.commits.LibraryInstaller;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.linux.process.Memory;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.files.Directories;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The setup options of this machine, with defaults for those that the operator has not given.
 *
 * @param name the name of its node
 * @param programs the directory of PostgreSQL's binaries, or empty for the newest installed
 * @param data the data directory, or empty for the default location
 * @param zone the zone of its node, if the operator has named one
 */
public record MachineDefaults(
    NodeId name,
    Optional<Path> programs,
    Optional<Path> data,
    Optional<Zone> zone,
    boolean hasCommitLibrary) {
  private static final Path DEBIAN_HOME = Path.of("/var/lib/postgresql");
  private static final Path RED_HAT_HOME = Path.of("/var/lib/pgsql");

  /**
   * Returns the given node name, or else the short host name.
   *
   * @throws SetupRefused if that is not a valid node name
   */
  public static NodeId name(Optional<String> given) throws SetupRefused {
    try {
      String name =
          given.isPresent()
              ? given.get()
              : Files.readString(Path.of("/proc/sys/kernel/hostname"))
                  .strip()
                  .replaceFirst("\\..*", "");
      return new NodeId(name);
    } catch (Invariants.InvariantViolation notOne) {
      throw new SetupRefused(notOne.getMessage() + "; give a name with --name", notOne);
    } catch (IOException unreadable) {
      throw new SetupRefused("this host has no name; give one with --name", unreadable);
    }
  }

  /**
   * Returns the addresses by which other machines may reach this one. IPv6 addresses are returned
   * only if the machine has no IPv4 address.
   */
  public static List<InetAddress> addresses() throws IOException {
    List<InetAddress> found = new ArrayList<>();
    for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (device.isUp() && !device.isLoopback()) {
        device.inetAddresses().filter(address -> !address.isLinkLocalAddress()).forEach(found::add);
      }
    }
    List<InetAddress> ipv4 = found.stream().filter(Inet4Address.class::isInstance).toList();
    return ipv4.isEmpty() ? List.copyOf(found) : ipv4;
  }

  /** Refuses an address that cannot stand for this machine in the cluster's configuration. */
  public static void requireUsable(InetAddress address) throws SetupRefused {
    if (address instanceof Inet6Address && address.isLinkLocalAddress()) {
      throw new SetupRefused(
          "%s is a link-local address, which cannot identify a node; use a global or unique local"
                  .formatted(IpAddresses.text(address))
              + " IPv6 address, or an IPv4 address");
    }
  }

  /** Returns this machine's key. A missing key is generated, which can take many seconds. */
  MemberKey key(Path state) throws IOException {
    Path file = state.resolve(MemberKey.FILE);
    Directories.create(state);
    KeyMaker.make(file, name);
    return MemberKey.read(file);
  }

  /** Describes this machine for the one that sets up the cluster. */
  ClusterMachine describe(NodeRole role, InetAddress address, Path state)
      throws SetupRefused, IOException {
    requireUsable(address);
    Optional<NetworkInterface> device =
        Optional.ofNullable(NetworkInterface.getByInetAddress(address));
    return new ClusterMachine(
        role,
        name,
        IpAddresses.text(address),
        device.map(NetworkInterface::getName).orElse(""),
        role == NodeRole.DATA ? major() : 0,
        key(state).digest(),
        zone);
  }

  private Path bin() throws SetupRefused {
    return programs
        .or(InstalledServers.LOCAL::newest)
        .orElseThrow(() ->
            new SetupRefused(
                "no PostgreSQL is installed here; install it (%s), or name the directory of its"
                        .formatted(PostgresPrograms.HOW_TO_INSTALL)
                    + " binaries with --bin-directory"));
  }

  /** Returns the major version of this machine's PostgreSQL. */
  int major() throws SetupRefused, IOException {
    Path directory = bin();
    String version = PostgresPrograms.version(directory, "postgres");
    return PostgresPrograms.major(version)
        .orElseThrow(
            () -> new SetupRefused("%s in %s is not PostgreSQL".formatted(version, directory)));
  }

  /** Describes a data node's PostgreSQL. Its data directory must be empty or absent. */
  SetupFiles.Server server(DatabaseName database) throws SetupRefused, IOException {
    Path home =
        Files.exists(RED_HAT_HOME) && !Files.exists(DEBIAN_HOME) ? RED_HAT_HOME : DEBIAN_HOME;
    Path directory = data.orElse(home.resolve("regent", database.name()));
    if (Files.exists(directory) && !isEmpty(directory)) {
      throw new SetupRefused(
          "%s is not empty; choose another with --data-directory. To keep an existing database, see"
                  .formatted(directory)
              + " regent help adopt");
    }
    Path root = Path.of("/");
    Memory memory =
        new MachineService(root).hasSystemd()
            ? Memory.ofScope(root)
            : Memory.ofProcess(root, ProcessHandle.current().pid());
    var server = new SetupFiles.Server(bin(), directory, memory.totalBytes(), hasCommitLibrary);
    if (hasCommitLibrary) {
      requireCommitLibrary(server.temporarySettings(database, name));
    }
    return server;
  }

  private void requireCommitLibrary(PostgresSettings trial) throws SetupRefused, IOException {
    Optional<String> refusal = new LibraryInstaller(trial, major()).refusal(trial.binDirectory());
    trial.files().deleteTree(trial.runDirectory());
    if (refusal.isPresent()) {
      throw new SetupRefused(refusal.get() + "; see regent explain commit-library");
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }
}
