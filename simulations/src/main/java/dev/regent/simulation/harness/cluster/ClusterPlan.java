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
 * A whole cell on paper: nothing is started or written by it.
 *
 * @param place everything of the cell is there, except sockets when its name is long
 * @param nodes data nodes and witnesses, the spare ones too
 * @param settings of PostgreSQL, beside Regent's
 * @param clients the network that clients come from; empty: this machine
 * @param pgbouncers that clients come by and that a switchover tells to wait, as HOST:PORT
 * @param secured whether the nodes speak TLS, and only to each other
 * @param spares those of the nodes that the cell is formed without: they can be added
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
  /** Where a secured cell takes commands: the usual port, since each node has its own address. */
  private static final int HTTPS = 7481;

  public static final String DATABASE = "demo";
  static final String CLIENT = "app";

  /**
   * What the cell promises, in the words of its configuration.
   *
   * @param confirmations standbys that confirm a commit
   * @param priorities of the data nodes, in their order; the usual one where there is none
   */
  public record Terms(
      Profile profile, ProtectionMode mode, int confirmations, List<Integer> priorities) {
    public Terms {
      priorities = List.copyOf(priorities);
    }

    /** The default mode, one standby that confirms. */
    public static Terms usual(Profile profile) {
      return new Terms(profile, ProtectionMode.AVAILABILITY, 1, List.of());
    }
  }

  /**
   * The addresses that follow roles, with their prefix lengths.
   *
   * @param addresses of the primary
   * @param device the same on all data nodes
   * @param readers of a standby
   */
  public record Vip(List<String> addresses, String device, List<String> readers) {
    public Vip {
      addresses = List.copyOf(addresses);
      readers = List.copyOf(readers);
    }

    /** One address, of the primary. */
    public static Vip of(String address, String device) {
      return new Vip(List.of(address), device, List.of());
    }

    /** The first one, without its prefix length. */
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

  /** The nodes that form the cell. */
  List<NodePlan> founders() {
    return nodes.stream().filter(node -> !spares.contains(node.id())).toList();
  }

  public NodePlan node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  public List<URI> urls() {
    return nodes.stream().map(this::api).toList();
  }

  /** Where that node takes commands. */
  public URI api(NodePlan node) {
    return secured ? URI.create("https://%s:%d".formatted(node.address(), HTTPS)) : node.http();
  }

  /** The same cell, secured. */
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

  /** Those that the cell is formed with. */
  List<Server> firstServers() {
    return servers().stream().filter(server -> !spares.contains(server.node())).toList();
  }

  private static Endpoint endpoint(NodePlan node) {
    return new Endpoint(node.address(), node.ports().postgres());
  }

  /** Passwords of Regent's roles, the same for all data nodes. */
  public Path secrets() {
    return root().resolve("secrets");
  }

  /** The client's password, as libpq wants it. */
  public Path pgpass() {
    return root().resolve("pgpass");
  }

  /** How a client connects: to whichever node is writable. */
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
