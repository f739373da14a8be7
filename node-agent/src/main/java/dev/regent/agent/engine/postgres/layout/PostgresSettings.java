package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.engine.container.Container;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that the engine needs for one node's server.
 *
 * <p><b>Invariants.</b> All paths are absolute. The run directory lies outside the data directory,
 * because pg_rewind and pg_basebackup copy the source's data directory. The peers do not include
 * this node.
 *
 * @param database the database cluster that the data directory must belong to
 * @param node this node, whose name is also the cluster_name and application_name
 * @param endpoint where the server listens for peers
 * @param peers the other data nodes, according to this node's configuration file
 * @param binaries the binaries of exactly one major version, 13 to 19
 * @param dataDirectory the data directory
 * @param runDirectory holds this node's settings, pg_hba.conf, password file and socket. They are
 *     written again at every start, so a reboot may empty it.
 * @param logFile the server's log
 * @param osUser the user that runs PostgreSQL if the daemon is root; ignored otherwise
 * @param passwords the passwords of Regent's roles
 * @param mode the replication mode
 * @param leaseTtl the lease duration, from which the replication and TCP timeouts are derived
 * @param pgbouncers the PgBouncer instances in front of this server
 * @param copyProgram a program that puts a base backup into the directory that it is given
 * @param extraSettings the user's own settings; they override Regent's, with a warning
 * @param container the container that has the binaries and runs them
 * @param defaultSharedBuffers applies unless the cluster or this node sets shared_buffers
 */
public record PostgresSettings(
    DatabaseName database,
    NodeId node,
    Endpoint endpoint,
    List<Peer> peers,
    Binaries binaries,
    Path dataDirectory,
    Path runDirectory,
    Path logFile,
    String osUser,
    Passwords passwords,
    ProtectionMode mode,
    Duration leaseTtl,
    PgBouncerAccess pgbouncers,
    Optional<Path> copyProgram,
    Map<String, String> extraSettings,
    Optional<ServerSecurity> security,
    Optional<Container> container,
    Optional<String> defaultSharedBuffers,
    CopyTransfer copyTransfer) {

  private static final int PORTS = 65_535;

  /** Another data node. */
  public record Peer(NodeId node, Endpoint endpoint) {}

  public PostgresSettings {
    for (Path path : List.of(binaries.directory(), dataDirectory, runDirectory, logFile)) {
      Invariants.require(path.isAbsolute(), "an absolute path, got: " + path);
    }
    Invariants.require(
        !runDirectory.startsWith(dataDirectory), "run directory outside " + dataDirectory);
    NodeId own = node;
    Invariants.require(
        peers.stream().noneMatch(peer -> peer.node().equals(own)), "peers without " + node);
    peers = List.copyOf(peers);
    Map<String, String> caseless = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    caseless.putAll(extraSettings);
    extraSettings = caseless;
  }

  /**
   * Returns the settings of another server on this node, whose log file is in its own run
   * directory.
   */
  public PostgresSettings at(Path data, Path run, int port) {
    return new PostgresSettings(
        database,
        node,
        new Endpoint(endpoint.host(), port),
        peers,
        new Binaries(binaries.directory()),
        data,
        run,
        run.resolve("postgresql.log"),
        osUser,
        passwords,
        mode,
        leaseTtl,
        pgbouncers,
        copyProgram,
        extraSettings,
        security,
        container,
        defaultSharedBuffers,
        copyTransfer);
  }

  /**
   * Returns the settings of the second server that this node runs during an online upgrade. It has
   * another major version, and on every data node its port is higher than the live server's by
   * {@code offset}.
   */
  public PostgresSettings ofVersion(Path programs, Path data, Path run, int offset) {

    return new PostgresSettings(
        database,
        node,
        shifted(endpoint, offset),
        peers,
        new Binaries(programs),
        data,
        run,
        logFile.resolveSibling("copy." + logFile.getFileName()),
        osUser,
        passwords,
        mode,
        leaseTtl,
        pgbouncers,
        copyProgram,
        extraSettings,
        security.map(own ->
            new ServerSecurity(
                own.tls(),
                own.authorities(),
                own.state(),
                own.names(),
                other -> own.isDataNode().test(shifted(other, -offset)))),
        container,
        defaultSharedBuffers,
        copyTransfer);
  }

  /** Returns the same host with another port. Ports above 65535 continue at 1. */
  public static Endpoint shifted(Endpoint server, int offset) {
    return new Endpoint(server.host(), Math.floorMod(server.port() - 1 + offset, PORTS) + 1);
  }

  /** Returns whether a server may be sent passwords and used as the source of a copy. */
  public boolean trusts(Endpoint server) {
    return security.stream().allMatch(known -> known.isDataNode().test(server));
  }

  /** Returns the accessor through which all of this server's files must be read and written. */
  public PostgresFiles files() {
    return new PostgresFiles(this::account, dataDirectory, runDirectory, logFile);
  }

  /** The user that runs this server. */
  public Account account() throws IOException {
    return account(osUser, container.isPresent());
  }

  /** The user that {@code os-user} names, which is a number if the server is in a container. */
  public static Account account(String osUser, boolean inContainer) throws IOException {
    return inContainer ? Account.numbered(Integer.parseUnsignedInt(osUser)) : Account.named(osUser);
  }

  public Path binDirectory() {
    return binaries.directory();
  }

  public String program(String name) {
    return binDirectory().resolve(name).toString();
  }

  /** Returns the name of the physical replication slot that a node uses on its upstream. */
  public static String slotOf(NodeId node) {
    return "regent_" + node.slotPart();
  }

  /**
   * Returns the prefix that runs a command as the server's user, and in the server's container if
   * it has one, as an operator would do from a shell.
   */
  public List<String> byHand() throws IOException {
    return container.isPresent() ? container.get().exec() : account().detachedPrefix();
  }

  /** Returns the passwords in force. */
  public RolePasswords secrets() {
    return passwords.current();
  }
}
