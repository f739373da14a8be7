package dev.regent.simulation.bench.fleet;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.ProcessUse;
import dev.regent.simulation.harness.os.StallDetector;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures one witness with many database clusters, first while idle and then while they all fail
 * over at once. Both simulated data nodes run on the lab's host a.
 */
public final class FleetMeasurement {
  private static final Duration READY_LIMIT = Duration.ofMinutes(10);

  /**
   * The wait before the idle measurement. The JIT compiler is busy for minutes after the start,
   * whereas on a real idle witness it has long finished.
   */
  private static final Duration SETTLE = Duration.ofMinutes(3);

  private static final Duration FAILOVER_LIMIT = Duration.ofMinutes(2);
  private static final Duration CALM = Duration.ofSeconds(5);
  private static final int YOUNG_MIB = 8;
  private static final int DATABASES_A_YOUNG_MIB = 25;

  /**
   * With at least this many database clusters, the witness uses the optimizing JIT compiler, which
   * is then worth the 40 MiB or so that it needs.
   */
  private static final int WORTH_COMPILING = 50;

  /**
   * The simulated nodes have no keys, so the cluster must use loopback addresses (C1). The lab's
   * host a has those of both data nodes.
   */
  private static final FleetFiles.Addresses ADDRESSES =
      new FleetFiles.Addresses("127.1.0.1", "127.1.0.2", "127.1.0.3");

  /** Makes a loopback address reachable from the other host. */
  private static final String ROUTE =
      """
      ip route flush table local 127.0.0.0/8
      echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet
      ip address add $0/24 dev eth0 scope global
      """;

  private final LabHosts stage;
  private final Order order;
  private final NodeId hosts;
  private final List<String> problems = new ArrayList<>();

  private FleetMeasurement(LabHosts stage, Order order) {
    this.stage = stage;
    this.order = order;
    this.hosts = stage.dataNodes().getFirst();
  }

  /**
   * The parameters of one measurement.
   *
   * @param heapMib the witness's maximum heap size
   * @param rest how long to observe the idle witness
   */
  public record Order(int databases, int run, int heapMib, Duration rest) {}

  /**
   * Runs the measurement. Its processes are stopped at the latest when the hosts are removed.
   *
   * @throws DrillFailed if the measurement failed
   */
  public static FleetCost of(LabHosts stage, Order order) {
    FleetMeasurement measurement = new FleetMeasurement(stage, order);
    try {
      FleetCost.Measured measured = measurement.measure();
      return new FleetCost(
          order.databases(),
          order.run(),
          order.heapMib(),
          Optional.of(measured),
          measurement.problems);
    } catch (IOException failed) {
      throw new DrillFailed("a file of the fleet: " + failed.getMessage(), failed);
    }
  }

  private FleetCost.Measured measure() throws IOException {
    ClusterFiles.claim(stage.place());
    Path root = stage.place().root();
    stage.run(hosts, List.of("sh", "-ec", ROUTE, ADDRESSES.a()), "");
    stage.run(hosts, List.of("sh", "-ec", ROUTE, ADDRESSES.b()), "");
    stage.run(stage.witness(), List.of("sh", "-ec", ROUTE, ADDRESSES.w()), "");
    Path configuration = new FleetFiles(order.databases(), ADDRESSES).write(root);
    MonotonicTime begin = ProbeClock.now();
    Process witness = startWitness(configuration, root.resolve("witness.log"));
    try (HostsProcess simulated = startHosts(configuration, root.resolve("hosts.log"))) {
      return measure(begin, witness.pid(), simulated);
    } finally {
      witness.destroyForcibly();
    }
  }

  private Process startWitness(Path configuration, Path log) throws IOException {
    List<String> options = new ArrayList<>();
    options.add("-Xmx%dm".formatted(order.heapMib()));
    options.add("-Xmn%dm".formatted(youngMib()));
    if (order.databases() >= WORTH_COMPILING) {
      options.add("-XX:TieredStopAtLevel=4");
    }
    List<String> command =
        DaemonCommand.own(Optional.empty())
            .of(
                Optional.of(stage.namespace(stage.witness())),
                options,
                DaemonCommand.daemon(configuration));
    return new ProcessBuilder(command)
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Returns the young generation's size, which grows with the volume of short-lived messages. */
  private int youngMib() {
    return YOUNG_MIB + order.databases() / DATABASES_A_YOUNG_MIB;
  }

  /** Starts the simulated nodes with generous JVM settings, so that they are no bottleneck. */
  private HostsProcess startHosts(Path configuration, Path log) throws IOException {
    List<String> command =
        DaemonCommand.own(Optional.empty())
            .of(
                Optional.of(stage.namespace(hosts)),
                List.of("-Xmx1g", "-Xmn256m", "-XX:TieredStopAtLevel=4"),
                List.of(HostsMain.class.getName(), configuration.toString()));
    return HostsProcess.start(command, log);
  }

  private FleetCost.Measured measure(MonotonicTime begin, long witness, HostsProcess simulated)
      throws IOException {
    awaitReady(witness, simulated);
    long readyMs = ProbeClock.now().since(begin).toMillis();
    Await.pass(SETTLE);
    StallDetector standstill = new StallDetector();
    try (PeriodicTask _ =
        PeriodicTask.start("standstill", StallDetector.BEAT, Thread::new, standstill)) {
      FleetCost.Rest rest = rest(witness, simulated);
      long lag = simulated.progress().map(FleetProgress::lagMs).orElse(0L);
      long before = ProcessUse.of(witness).cpuTicks();
      stage.run(hosts, List.of("nft", "-f", "-"), dead(ADDRESSES.a()));
      simulated.strike();
      Await.holds(FAILOVER_LIMIT, () -> hasMoved(simulated, order.databases()));
      long cpuMs = (ProcessUse.of(witness).cpuTicks() - before) * ProcessUse.TICK_MILLIS;
      FleetProgress end = simulated.progress().orElseThrow();
      Await.pass(CALM);
      return new FleetCost.Measured(
          readyMs,
          rest,
          failover(end),
          end.moved(),
          cpuMs,
          ProcessUse.of(witness).residentKilobytes(),
          standstill.longest().toMillis(),
          Math.max(lag, end.lagMs()));
    }
  }

  private void awaitReady(long witness, HostsProcess simulated) {
    boolean ready =
        Await.holds(
            READY_LIMIT,
            () ->
                !isAlive(witness)
                    || simulated
                        .progress()
                        .filter(progress -> progress.ready() == order.databases())
                        .isPresent());
    if (!isAlive(witness)) {
      throw new DrillFailed("the witness ended: see " + stage.place().root() + "/witness.log");
    }
    if (!ready) {
      throw new DrillFailed(
          "not ready within %d s: %s of %d databases; logs: %s"
              .formatted(
                  READY_LIMIT.toSeconds(),
                  simulated.progress().map(FleetProgress::ready).orElse(0),
                  order.databases(),
                  stage.place().root()));
    }
  }

  /** Returns firewall rules that silently drop all packets to and from the address. */
  private static String dead(String address) {
    return """
    table inet regent_dead {
      chain arriving {
        type filter hook input priority -300; policy accept;
        ip daddr %s drop
      }
      chain leaving {
        type filter hook output priority -300; policy accept;
        ip saddr %s drop
      }
    }
    """
        .formatted(address, address);
  }

  private static boolean isAlive(long process) {
    return ProcessHandle.of(process).filter(ProcessHandle::isAlive).isPresent();
  }

  private FleetCost.Rest rest(long witness, HostsProcess simulated) throws IOException {
    ProcessUse before = ProcessUse.of(witness);
    ProcessUse simulatorBefore = ProcessUse.of(simulated.pid());
    long wireBefore = wire();
    MonotonicTime begin = ProbeClock.now();
    Await.pass(order.rest());
    ProcessUse after = ProcessUse.of(witness);
    ProcessUse simulatorAfter = ProcessUse.of(simulated.pid());
    long windowMs = ProbeClock.now().since(begin).toMillis();
    if (simulated.progress().filter(it -> it.ready() == order.databases()).isEmpty()) {
      problems.add(
          "at rest only %s of %d databases were redundant"
              .formatted(
                  simulated.progress().map(FleetProgress::ready).orElse(0), order.databases()));
    }
    return new FleetCost.Rest(
        windowMs,
        after.residentKilobytes(),
        after.proportionalKilobytes(),
        (after.cpuTicks() - before.cpuTicks()) * ProcessUse.TICK_MILLIS,
        wire() - wireBefore,
        (simulatorAfter.cpuTicks() - simulatorBefore.cpuTicks()) * ProcessUse.TICK_MILLIS);
  }

  private long wire() {
    String counters = stage.run(stage.witness(), List.of("cat", counter("rx"), counter("tx")), "");
    return counters.lines().mapToLong(Long::parseLong).sum();
  }

  private static String counter(String way) {
    return "/sys/class/net/eth0/statistics/%s_bytes".formatted(way);
  }

  private static boolean hasMoved(HostsProcess simulated, int databases) {
    return simulated.progress().filter(progress -> progress.moved() == databases).isPresent();
  }

  private Optional<FleetCost.Failover> failover(FleetProgress end) {
    if (end.moved() < order.databases()) {
      problems.add(
          "only %d of %d databases moved within %d s; the last of them after %d ms"
              .formatted(end.moved(), order.databases(), FAILOVER_LIMIT.toSeconds(), end.lastMs()));
      return Optional.empty();
    }
    return Optional.of(new FleetCost.Failover(end.firstMs(), end.medianMs(), end.lastMs()));
  }
}
