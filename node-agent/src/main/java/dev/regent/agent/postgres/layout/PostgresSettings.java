package dev.regent.agent.postgres.layout;

import dev.regent.agent.container.Container;
import dev.regent.agent.os.Account;
import dev.regent.agent.os.PostgresFiles;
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
 * What the engine needs to know about the server of one node.
 *
 * <p><b>Invariants.</b> 1 all paths are absolute; 2 the run directory lies outside the data
 * directory, because pg_rewind and pg_basebackup copy the source's data directory; 3 peers do not
 * name the own node.
 *
 * @param database the database that the data directory must belong to
 * @param node the own node; also cluster_name and application_name
 * @param endpoint where the server listens for peers
 * @param peers the other data nodes by this node's file
 * @param binaries programs of exactly one major version, 13 to 19
 * @param dataDirectory the data directory
 * @param runDirectory files of this node only: settings, pg_hba, passfile, socket; written again at
 *     every start, so a reboot may empty it
 * @param logFile the server's log
 * @param osUser who runs PostgreSQL when the daemon is root; ignored otherwise
 * @param passwords those of Regent's roles
 * @param mode the protection mode
 * @param leaseTtl bounds of replication and TCP timeouts derive from it
 * @param pgbouncers before this server
 * @param copyProgram puts a base backup into the directory that it is given
 * @param extraSettings the user's own settings; they override Regent's, with a warning
 * @param container has the programs, and is where they run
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
    Optional<String> defaultSharedBuffers) {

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

  /** Returns the settings of another server on this node, which logs into its run directory. */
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
        defaultSharedBuffers);
  }

  /**
   * Returns the settings of a server of another version on this node, whose peers run beside the
   * other data nodes' servers. Each one's port is higher by the offset.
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
        defaultSharedBuffers);
  }

  /** Returns the same host with another port. Ports above 65535 continue at 1. */
  public static Endpoint shifted(Endpoint server, int offset) {
    return new Endpoint(server.host(), Math.floorMod(server.port() - 1 + offset, PORTS) + 1);
  }

  /** Whether a server there may be told passwords, and be copied. */
  public boolean trusts(Endpoint server) {
    return security.stream().allMatch(known -> known.isDataNode().test(server));
  }

  /** The only way to this server's files. */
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

  /** The physical slot that a node uses on whatever it follows. */
  public static String slotOf(NodeId node) {
    return "regent_" + node.slotPart();
  }

  /** In front of a command that a person gives: run where, and as whom, the server does. */
  public List<String> byHand() throws IOException {
    return container.isPresent() ? container.get().exec() : account().detachedPrefix();
  }

  /** Returns the passwords in force. */
  public RolePasswords secrets() {
    return passwords.current();
  }
}
