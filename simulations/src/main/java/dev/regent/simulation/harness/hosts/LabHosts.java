package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DirectoryLock;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.os.ShutdownHook;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import dev.regent.simulation.world.WorldSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * The hosts of a lab, which are network namespaces on this machine, and the directory for their
 * files. Regent or another HA system runs on them for the duration of a task. Everything is removed
 * when the task ends or this process is told to exit.
 */
public final class LabHosts {
  private final LabSetup site;
  private final Network network;
  private final ClusterDirectory place;
  private final PostgresBinaries programs;
  private Runnable first = () -> {};
  private boolean filesWanted;

  private LabHosts(
      LabSetup site, Network network, ClusterDirectory place, PostgresBinaries programs) {
    this.site = site;
    this.network = network;
    this.place = place;
    this.programs = programs;
  }

  /**
   * Builds the data hosts a and b, the witness w and the clients c1 and c2, runs a task on c1, and
   * removes everything.
   *
   * @throws CannotStart if the lab cannot be built, or a lab with this ID is running
   */
  public static <T> T with(LabSetup site, Function<LabHosts, T> work) throws IOException {
    Network.check();
    try (DirectoryLock _ = DirectoryLock.of(LabState.file(site.id()))) {
      return with(site, ClusterShape.usual().topology(site.id()), work);
    }
  }

  /**
   * Checks in advance that this machine can run a lab.
   *
   * @throws CannotStart with what is missing and how to install it
   */
  public static void check() {
    Network.check();
  }

  public static <T> T with(LabSetup site, Topology topology, Function<LabHosts, T> work)
      throws IOException {
    PostgresBinaries programs = new PostgresInstallation(site.say()).find();
    List<String> names = topology.nodes().stream().map(Host::name).toList();
    ClusterDirectory place = ClusterDirectory.of(site.directory(), names, programs, site.say());
    clean(site);
    LabState.ofThisProcess(place.root(), names).write(LabState.file(site.id()));
    LabHosts stage = new LabHosts(site, new Network(topology), place, programs);
    ShutdownHook ending = ShutdownHook.watch(stage::end);
    try {
      stage.network.build();
      ClusterFiles.clear(place);
      return NetworkNamespaces.call(
          NetworkNamespaces.threads(topology.namespace(Topology.CLIENT_BY_VIP)),
          () -> work.apply(stage));
    } finally {
      ending.close();
    }
  }

  public Network network() {
    return network;
  }

  /** Returns the location of the lab's files. */
  public ClusterDirectory place() {
    return place;
  }

  public PostgresBinaries programs() {
    return programs;
  }

  public List<NodeId> dataNodes() {
    return names(Host.Kind.DATA);
  }

  public NodeId witness() {
    return names(Host.Kind.WITNESS).getFirst();
  }

  private List<NodeId> names(Host.Kind kind) {
    return network.topology().hosts().stream()
        .filter(host -> host.kind() == kind)
        .map(host -> new NodeId(host.name()))
        .toList();
  }

  public String address(NodeId node) {
    return network.topology().host(node.name()).address();
  }

  /** Returns the lab's network address, with its prefix length. */
  public String addresses() {
    return Topology.network();
  }

  /** Returns the primary's virtual IP address, with its prefix length. */
  public static String vip() {
    return Topology.vip();
  }

  /** Returns the name of a host's network namespace in {@code /run/netns}. */
  public String namespace(NodeId node) {
    return network.topology().namespace(node.name());
  }

  /** Returns a factory of threads whose sockets are on the given host. */
  public ThreadFactory threads(NodeId node) {
    return NetworkNamespaces.threads(namespace(node));
  }

  /**
   * Returns a factory of threads on the client host c2. Clients there connect with a list of all
   * servers, and not through the VIP.
   */
  public ThreadFactory clientThreads() {
    return NetworkNamespaces.threads(network.topology().namespace(Topology.CLIENT_BY_HOSTS));
  }

  /**
   * Runs one of this machine's tools on a host, and returns its output.
   *
   * @param input the tool's standard input
   * @throws dev.regent.simulation.harness.os.DrillFailed with the tool's output, if it fails
   */
  public String run(NodeId node, List<String> command, String input) {
    List<String> there = new ArrayList<>(List.of("ip", "netns", "exec", namespace(node)));
    there.addAll(command);
    return Shell.run(there, input);
  }

  /** Returns the PIDs of all processes on a host. */
  public List<Long> processes(NodeId node) {
    return network.processes(node.name());
  }

  /** Kills all processes on a host at once, so that none reacts to the death of another. */
  public void killAll(NodeId node) {
    network.freeze(node.name());
    network.killAll(node.name());
  }

  /** Brings a host's link up or down. Both ends detect the change. */
  public void setCarrier(NodeId node, boolean carrier) {
    network.setCarrier(node.name(), carrier);
  }

  /** Silently drops all packets between two hosts, and ends any other packet loss. */
  public void cut(NodeId one, NodeId other) {
    network.apply(Cuts.NONE.cut(Direction.both(one.name(), other.name()), Traffic.ALL));
  }

  /** Ends all packet loss. */
  public void heal() {
    network.apply(Cuts.NONE);
  }

  /** Removes the VIP that a killed guard left on the host's interface. */
  public void forgetVip(NodeId node) {
    network.forgetVip(node.name());
  }

  /** Returns the plan of a Regent cluster on these hosts, with the VIP. */
  public ClusterPlan plan(ClusterPlan.Terms terms) {
    WorldSettings usual = WorldSettings.usual(0);
    return new ClusterShape(
            usual.dataNodes(),
            usual.witnesses(),
            usual.spares(),
            terms,
            ClusterShape.Disk.SHARED,
            ClusterShape.Zones.NONE)
        .plan(network.topology(), place, programs);
  }

  /**
   * Returns the PostgreSQL settings that a benchmark uses for Regent and for the systems that it is
   * compared with. They leave room for 400 sessions.
   */
  public static SortedMap<String, String> serverSettings() {
    SortedMap<String, String> settings = ClusterShape.settings();
    settings.put("max_connections", "500");
    return settings;
  }

  /** Keeps the files until the next lab with this ID starts or the lab is taken down. */
  public synchronized void keepFiles() {
    filesWanted = true;
  }

  /** Sets the action that runs before the hosts are removed, replacing any earlier one. */
  public synchronized void endFirst(Runnable end) {
    first = end;
  }

  private synchronized void end() {
    Disks.thawAll(place);
    first.run();
    Network.remove(site.id());
    if (!filesWanted) {
      try {
        delete(place);
        Files.deleteIfExists(LabState.file(site.id()));
      } catch (IOException leftThere) {
        site.say().accept("cannot remove the lab's files: " + leftThere);
      }
    }
  }

  private static void delete(ClusterDirectory place) throws IOException {
    Disks.unmount(place.root());
    ClusterFiles.clear(place);
  }

  /** Stops and removes the remains of a lab with this ID, and returns whether there were any. */
  static boolean clean(LabSetup site) throws IOException {
    Optional<LabState> state = LabState.read(LabState.file(site.id()));
    Optional<ClusterDirectory> place =
        state.map(left -> new ClusterDirectory(left.root(), left.nodes()));
    place.ifPresent(Disks::thawAll);
    boolean ran = place.map(ClusterDirectory::endProcesses).orElse(false);
    boolean there = Network.remove(site.id());
    if (place.isPresent()) {
      delete(place.get());
    }
    Files.deleteIfExists(LabState.file(site.id()));
    if (ran || there) {
      site.say()
          .accept("stopped the processes that an earlier lab %s left running".formatted(site.id()));
    }
    return place.isPresent() || there;
  }
}
