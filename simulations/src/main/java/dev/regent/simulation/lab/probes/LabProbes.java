package dev.regent.simulation.lab.probes;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Writer;
import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;

/**
 * All the clients and observers, together called probes, that measure one run in the lab. Each data
 * node has a writer that inserts rows into the local server, and a {@link NodeProbe} that watches
 * the server's role. The client hosts have a writer that uses the VIP, a writer with a multi-host
 * connection string, and a reader. No probe relies on Regent's own status.
 */
public final class LabProbes implements AutoCloseable {
  private static final Duration BEAT = Duration.ofMillis(20);

  /**
   * A placeholder node, because a commit through the VIP does not reveal which node accepted it.
   */
  private static final NodeId VIP = new NodeId("vip");

  private static final Duration START_LIMIT = Duration.ofSeconds(30);
  private static final int WRITERS_MAX = 10;

  private final List<Writer> local = new ArrayList<>();
  private final List<NodeProbe> looks = new ArrayList<>();
  private final List<PeriodicTask> beats = new ArrayList<>();
  private final NodeTimelines lanes = new NodeTimelines();
  private final Writer byVip;
  private final Writer byHosts;
  private final VipProbe vip;
  private final Reader reader;
  private final StallDetector standstill = new StallDetector();

  /**
   * The parameters of one run.
   *
   * @param number the number of the run, from which the writers' IDs are derived; no two runs on
   *     one database may have the same
   * @param beat the interval of each data node's local writer
   */
  public record Run(int number, Duration beat) {}

  private LabProbes(LocalCluster cluster, Topology topology, HostCommands commands, Run run) {
    int id = run.number() * WRITERS_MAX;
    Server virtual =
        new Server(
            VIP, new Endpoint(Topology.VIP, port(cluster)), cluster.scratch().resolve("nowhere"));
    ThreadFactory first = NetworkNamespaces.threads(topology.namespace(Topology.CLIENT_BY_VIP));
    ThreadFactory second = NetworkNamespaces.threads(topology.namespace(Topology.CLIENT_BY_HOSTS));
    this.byVip = Writer.start(new Writer.Plan(id, BEAT, List.of(virtual)), cluster.client(), first);
    this.byHosts =
        Writer.start(new Writer.Plan(id + 1, BEAT, cluster.servers()), cluster.client(), second);
    for (Server server : cluster.servers()) {
      ThreadFactory there = cluster.threadsOn(server.node());
      var plan = new Writer.Plan(id + 2 + local.size(), run.beat(), List.of(server));
      local.add(Writer.start(plan, cluster.client(), there));
      NodeProbe look = new NodeProbe(server, cluster.client(), commands, lanes);
      looks.add(look);
      beats.add(PeriodicTask.start("look-" + server.node(), BEAT, there, look));
    }
    this.vip = new VipProbe(topology);
    beats.add(PeriodicTask.start("vip", BEAT, first, vip));
    this.reader = new Reader(cluster.servers(), cluster.client());
    beats.add(PeriodicTask.start("reader", BEAT, second, reader));
    beats.add(PeriodicTask.start("standstill", StallDetector.BEAT, Thread::new, standstill));
    List<NodeId> witnesses = witnesses(cluster);
    beats.add(PeriodicTask.start("witnesses", BEAT, Thread::new, () -> show(witnesses, commands)));
  }

  private static int port(LocalCluster cluster) {
    return cluster.servers().getFirst().endpoint().port();
  }

  private static List<NodeId> witnesses(LocalCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> cluster.servers().stream().noneMatch(server -> server.node().equals(node)))
        .toList();
  }

  private void show(List<NodeId> witnesses, HostCommands commands) {
    for (NodeId node : witnesses) {
      NodeSnapshot.Part part =
          commands.isOff(node)
              ? NodeSnapshot.Part.OFF
              : commands.isFrozen(node) ? NodeSnapshot.Part.FROZEN : NodeSnapshot.Part.WITNESS;
      lanes.show(ProbeClock.now(), node.name(), new NodeSnapshot(part, false, false));
    }
  }

  /**
   * Starts the probes, and returns when the clients and the primary's local writer write steadily.
   *
   * @throws DrillFailed if they do not begin to write
   */
  public static LabProbes start(
      LocalCluster cluster, Topology topology, HostCommands commands, Run run) {
    LabProbes watch = new LabProbes(cluster, topology, commands, run);
    if (!Await.holds(START_LIMIT, watch::isSteady)) {
      watch.close();
      throw new DrillFailed(
          "before the faults the VIP took %d rows, the hosts %d, the nodes' own writers %d"
              .formatted(count(watch.byVip), count(watch.byHosts), watch.localCommits().size()));
    }
    return watch;
  }

  private boolean isSteady() {
    int enough = 25;
    return count(byVip) > enough && count(byHosts) > enough && localCommits().size() > enough;
  }

  private static int count(Writer writer) {
    return writer.commits().acknowledged().size();
  }

  /**
   * Returns the commits of the data nodes' local writers, in order of acknowledgment. These writers
   * correspond to the simulator's clients.
   */
  public List<Commit> localCommits() {
    return sorted(local.stream());
  }

  /** Returns the commits of the writers that know which node accepted each row. */
  public List<Commit> placedCommits() {
    return sorted(Stream.concat(Stream.of(byHosts), local.stream()));
  }

  public List<Commit> allCommits() {
    return sorted(Stream.concat(Stream.of(byVip, byHosts), local.stream()));
  }

  public List<Commit> vipCommits() {
    return byVip.commits().acknowledged();
  }

  public List<Commit> hostsCommits() {
    return byHosts.commits().acknowledged();
  }

  public List<Change> changes(MonotonicTime start) {
    return lanes.since(start);
  }

  /** Returns the data nodes that had the VIP at the last check. */
  public List<String> lastHolders() {
    return lanes.holders();
  }

  public List<VipProbe.Holder> vipHolders() {
    return vip.holders();
  }

  public Duration readOutage(MonotonicTime from, MonotonicTime to) {
    return reader.outage(from, to);
  }

  /** Returns the longest time for which this process got no CPU. */
  public Duration standstill() {
    return standstill.longest();
  }

  private static List<Commit> sorted(Stream<Writer> writers) {
    return writers
        .flatMap(writer -> writer.commits().acknowledged().stream())
        .sorted(Comparator.comparing(Commit::acknowledged))
        .toList();
  }

  /** Stops all probes, and returns when they have finished. */
  @Override
  public void close() {
    beats.forEach(PeriodicTask::close);
    looks.forEach(NodeProbe::drop);
    reader.drop();
    byVip.close();
    byHosts.close();
    local.forEach(Writer::close);
  }
}
