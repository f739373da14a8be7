package dev.regent.simulation.harness.cluster;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The description of a whole cluster. It starts no process and writes no file.
 *
 * @param place the directory of all the cluster's files, except the sockets if its path is long
 * @param nodes the data nodes and witnesses, including the spare ones
 * @param settings PostgreSQL settings in addition to those that Regent sets
 * @param clients the network that clients connect from, or empty for this machine
 * @param pgbouncers the PgBouncer instances that a switchover pauses, as HOST:PORT
 * @param secured whether the nodes use TLS and accept only each other
 * @param spares the nodes that are not initial members, and can be added later
 */
public record ClusterPlan(
    ClusterDirectory place,
    PostgresBinaries programs,
    Terms terms,
    Optional<Vip> vip,
    List<NodePlan> nodes,
    Map<String, String> settings,
    Optional<String> clients,
    List<String> pgbouncers,
    boolean secured,
    List<NodeId> spares) {
  /**
   * The port for commands in a secured cluster. All nodes can use the same port, because each has
   * its own address.
   */
  private static final int HTTPS = 7481;

  public static final String DATABASE = "demo";
  static final String CLIENT = "app";

  /**
   * The settings that determine the cluster's guarantees.
   *
   * @param confirmations the number of synchronous standbys
   * @param priorities the priorities of the data nodes, in order; a node without one has the
   *     default
   * @param witnessWal whether the witness keeps WAL in protection mode
   */
  public record Terms(
      Profile profile,
      ProtectionMode mode,
      int confirmations,
      List<Integer> priorities,
      boolean witnessWal) {
    public Terms {
      priorities = List.copyOf(priorities);
    }

    /** Returns what a new installation has. */
    public static Terms installed(Profile profile) {
      return new Terms(profile, ProtectionMode.PROTECTION, 1, List.of(), true);
    }

    /** Returns availability mode with one synchronous standby. */
    public static Terms usual(Profile profile) {
      return new Terms(profile, ProtectionMode.AVAILABILITY, 1, List.of(), false);
    }
  }

  /**
   * The virtual IP addresses, with their prefix lengths.
   *
   * @param addresses the primary's addresses
   * @param device the network interface, which is the same on all data nodes
   * @param readers the addresses of a standby, for read-only clients
   */
  public record Vip(List<String> addresses, String device, List<String> readers) {
    public Vip {
      addresses = List.copyOf(addresses);
      readers = List.copyOf(readers);
    }

    /** Returns a single address for the primary. */
    public static Vip of(String address, String device) {
      return new Vip(List.of(address), device, List.of());
    }

    /** Returns the primary's first address, without its prefix length. */
    public String host() {
      return addresses.getFirst().replaceAll("/.*", "");
    }
  }

  public ClusterPlan {
    nodes = List.copyOf(nodes);
    pgbouncers = List.copyOf(pgbouncers);
    spares = List.copyOf(spares);
  }

  public Path root() {
    return place.root();
  }

  public List<NodePlan> dataNodes() {
    return nodes.stream().filter(node -> !node.witness()).toList();
  }

  /** Returns the initial members of the cluster. */
  List<NodePlan> founders() {
    return nodes.stream().filter(node -> !spares.contains(node.id())).toList();
  }

  public NodePlan node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  public List<URI> urls() {
    return nodes.stream().map(this::api).toList();
  }

  /** Returns the URL at which the node accepts commands. */
  public URI api(NodePlan node) {
    return secured ? URI.create("https://%s:%d".formatted(node.address(), HTTPS)) : node.http();
  }

  /** Returns the same plan for a secured cluster. */
  public ClusterPlan withKeys() {
    return new ClusterPlan(
        place, programs, terms, vip, nodes, settings, clients, pgbouncers, true, spares);
  }

  public ClusterPlan withSettings(Map<String, String> other) {
    return new ClusterPlan(
        place, programs, terms, vip, nodes, other, clients, pgbouncers, secured, spares);
  }

  public List<Server> servers() {
    return dataNodes().stream()
        .map(node -> new Server(node.id(), endpoint(node), node.files().data()))
        .toList();
  }

  /** Returns the servers of the initial members. */
  List<Server> firstServers() {
    return servers().stream().filter(server -> !spares.contains(server.node())).toList();
  }

  private static Endpoint endpoint(NodePlan node) {
    return new Endpoint(node.address(), node.ports().postgres());
  }

  /** Returns the directory with the passwords of Regent's roles, which all data nodes share. */
  public Path secrets() {
    return root().resolve("secrets");
  }

  /** Returns the libpq password file with the client's password. */
  public Path pgpass() {
    return root().resolve("pgpass");
  }

  /** Returns a connection string that reaches whichever node is writable. */
  public String connection() {
    String hosts = vip.map(Vip::host).orElse("");
    return "host=%s port=%s dbname=%s user=%s target_session_attrs=read-write connect_timeout=2"
        .formatted(
            hosts.isEmpty() ? each(Endpoint::host) : hosts + "," + hosts,
            each(endpoint -> Integer.toString(endpoint.port())),
            DATABASE,
            CLIENT);
  }

  private String each(Function<Endpoint, String> part) {
    return servers().stream()
        .map(server -> part.apply(server.endpoint()))
        .collect(Collectors.joining(","));
  }
}
