package dev.regent.simulation.world;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.SiteSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.node.Segment;
import dev.regent.simulation.world.node.SimKeeper;
import dev.regent.simulation.world.node.SiteLink;
import dev.regent.simulation.world.node.VoterHost;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A simulated cluster in virtual time. */
public final class World {
  private static final long LARGEST_RATE_PPM = 20_000;
  private static final long LARGEST_OFFSET = 100_000_000_000_000L;

  private final WorldSettings settings;
  private final Sim sim;
  private final WorldProbes probes = new WorldProbes();
  private final Mail mail = new Mail(envelope -> node(envelope.to()).receive(envelope));
  private final Clients clients;
  private final Segment segment;
  private final SortedMap<NodeId, Node> nodes = new TreeMap<>();
  private final SortedMap<NodeId, Postgres> servers = new TreeMap<>();
  private final List<Node> allNodes;
  private final List<Postgres> allServers;
  private Optional<World> otherSite = Optional.empty();

  public World(WorldSettings settings) {
    this(settings, probe -> Sim.of(new Agenda(), new SplitMix(settings.seed()), probe));
  }

  private World(WorldSettings settings, Function<WorldProbe, Sim> surroundings) {
    this.settings = settings;
    this.sim = surroundings.apply(probes);
    this.segment = new Segment(sim.agenda(), sim.network());
    this.clients = new Clients(sim, settings.writesEach());
    Stream.concat(settings.dataNodes().stream(), settings.spares().stream())
        .forEach(id -> servers.put(id, new Postgres(id, sim, this::serverAtEitherSite)));
    Stream.concat(settings.voters().stream(), settings.spares().stream())
        .forEach(id -> nodes.put(id, build(id)));
    this.allNodes = List.copyOf(nodes.values());
    servers.values().forEach(server -> server.relay().reach(id -> node(id).store()));
    this.allServers = List.copyOf(servers.values());
  }

  /**
   * Returns a second site, which has not started yet and shares this world's time and network. The
   * daemons of this world learn of it when they restart.
   */
  public World addSecondSite() {
    World second = new World(settings.secondSite(), sim::reportingTo);
    introduce(1, second);
    second.introduce(2, this);
    SiteLink.start(allNodes, second.allNodes, sim);
    return second;
  }

  private void introduce(int number, World other) {
    otherSite = Optional.of(other);
    SiteSettings site = new SiteSettings(number, other.settings.database().dataNodes());
    allNodes.forEach(
        node -> node.configuration().setDatabase(settings.database(Optional.of(site))));
  }

  private Optional<Postgres> serverAtEitherSite(NodeId id) {
    return Optional.ofNullable(servers.get(id))
        .or(() -> otherSite.map(other -> other.servers.get(id)));
  }

  /** Returns this world's servers, followed by those of the other site if there is one. */
  public List<Postgres> serversOfAllSites() {
    return Stream.concat(Stream.of(this), otherSite.stream())
        .flatMap(site -> site.allServers.stream())
        .toList();
  }

  private Node build(NodeId id) {
    DatabaseSettings database = settings.database(id);
    VoterSetup setup =
        new VoterSetup(
            id,
            database,
            settings.profile().lease(),
            settings.profile().election(),
            database.votersInOrder(),
            settings.spares().contains(id) ? "settings of " + id : "settings",
            "machine-" + id,
            settings.members(id),
            Optional.empty());
    NodeClock clock = clock();
    Function<NodeId, SimKeeper> keepers = other -> node(other).keeper();
    return new Node(
        new Node.Identity(sim, clock, setup, settings.fidelity(), segment),
        Optional.ofNullable(servers.get(id)),
        this::carry,
        new SimKeeper(sim, id, clock, Optional.of(keepers).filter(_ -> settings.guardsRenew())));
  }

  private NodeClock clock() {
    long offset = sim.random().between(1_000_000_000L, LARGEST_OFFSET);
    long rate = sim.random().between(-LARGEST_RATE_PPM, LARGEST_RATE_PPM);
    return new NodeClock(sim.agenda(), offset, settings.clocksDiffer() ? rate : 0);
  }

  private void carry(Envelope envelope) {
    sim.probe().sent(envelope);
    if (!mail.keeps(envelope)) {
      sim.network()
          .send(envelope.from(), envelope.to(), () -> node(envelope.to()).receive(envelope));
    }
  }

  /** Returns the mail, with which a script can hold messages back and deliver them later. */
  public Mail mail() {
    return mail;
  }

  /** Powers on all nodes and starts the clients. */
  public void start() {
    allNodes.forEach(Node::start);
    clients.start(allServers);
  }

  public void watch(WorldProbe probe) {
    probes.add(probe);
  }

  /** Runs all events that are due within the given time. */
  public void run(long nanos) {
    long until = sim.now() + nanos;
    while (step(until)) {
      // Each call of step runs one event and the checks.
    }
  }

  /** Runs the next event, or returns false if none is due by {@code until}. */
  public boolean step(long until) {
    boolean happened = sim.agenda().step(until);
    if (happened) {
      probes.happened();
      otherSite.ifPresent(other -> other.probes.happened());
    }
    return happened;
  }

  public WorldSettings settings() {
    return settings;
  }

  /** Returns the network segment that connects the machines and their clients. */
  public Segment segment() {
    return segment;
  }

  public Sim sim() {
    return sim;
  }

  public long now() {
    return sim.now();
  }

  public Node node(NodeId id) {
    return Objects.requireNonNull(nodes.get(id), "no such node");
  }

  /** Returns all machines, sorted by name. */
  public List<Node> nodes() {
    return allNodes;
  }

  public Postgres server(NodeId id) {
    return Objects.requireNonNull(servers.get(id), "no such data node");
  }

  /** Returns the PostgreSQL server of each data node, sorted by name. */
  public List<Postgres> servers() {
    return allServers;
  }

  /** Returns the node that considers itself the leader, preferring the highest term. */
  public Optional<Node> leader() {
    return nodes.values().stream()
        .filter(node -> state(node).filter(VoterState::isLeading).isPresent())
        .max((one, other) -> promised(one).compareTo(promised(other)));
  }

  private static Term promised(Node node) {
    return state(node).orElseThrow().replica().promised();
  }

  private static Optional<VoterState> state(Node node) {
    return node.voter().flatMap(VoterHost::state);
  }

  /** Returns the state with the highest revision that a running voter has accepted. */
  public Optional<DatabaseState> database() {
    return nodes.values().stream()
        .flatMap(node -> state(node).stream())
        .flatMap(state -> state.replica().accepted().stream())
        .max((one, other) -> one.revision().compareTo(other.revision()))
        .map(entry -> entry.state());
  }

  /**
   * Returns a lower bound for the time that this node's guard reserves for killing PostgreSQL
   * before the lease ends. It is the node's configured value until an operator sets a profile. From
   * then on, the guard may be using any profile, so the bound is at most the value of the shortest
   * one, {@code lan}.
   */
  public Duration guardBudget(Node node) {
    Duration own = node.configuration().lease().guardBudget();
    return allNodes.stream()
            .flatMap(each -> each.disk().recovered().state().stream())
            .anyMatch(state -> state.profile().isPresent())
        ? Collections.min(List.of(own, Profile.LAN.lease().guardBudget()))
        : own;
  }

  /** Returns whether a volume has ever gone back to a snapshot. */
  public boolean hasRollback() {
    return probes.hasRollback();
  }

  /**
   * Returns whether WAL has ever been changed behind Regent's back, so that an operator may have to
   * choose.
   */
  public boolean isTamperedWith() {
    return probes.hasRollback() || probes.hasManualPromotion();
  }

  public int acknowledged() {
    return clients.acknowledged();
  }

  public long lastAcknowledged() {
    return clients.lastAcknowledged();
  }
}
