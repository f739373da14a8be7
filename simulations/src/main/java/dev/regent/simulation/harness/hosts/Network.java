package dev.regent.simulation.harness.hosts;

import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Manages the network namespaces on this machine that serve as the hosts of one test cluster, which
 * is called a lab.
 *
 * <p><b>Failure modes.</b> Every method fails with the output of {@code ip}, {@code bridge} or
 * {@code nft}. Cleanup depends on no state in memory: {@link #remove} needs only the lab's ID.
 */
public final class Network {
  private static final Path NAMED = Path.of("/run/netns");
  private static final Path PROC = Path.of("/proc");
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

  private static final List<Tool> TOOLS =
      List.of(
          new Tool("ip", "iproute2", "iproute"),
          new Tool("bridge", "iproute2", "iproute"),
          new Tool("nft", "nftables", "nftables"));

  private final Topology topology;
  private final Map<String, String> applied = new TreeMap<>();

  public Network(Topology topology) {
    this.topology = topology;
  }

  public Topology topology() {
    return topology;
  }

  /** Builds the network with a firewall that drops nothing. No part of it may exist yet. */
  public void build() {
    topology.commands().forEach(Shell::run);
    if (topology.subnet() == Subnet.ROUTED) {
      new Router(topology).build();
    }
    apply(Cuts.NONE);
  }

  /**
   * Checks that this machine can create a lab's network.
   *
   * @throws CannotStart with what is missing and how to install it
   */
  public static void check() {
    if (!PostgresBinaries.isRoot()) {
      throw new CannotStart("the lab creates network namespaces, so run it as root");
    }
    for (Tool tool : TOOLS) {
      if (!Shell.has(tool.program())) {
        throw new CannotStart(
            "%s is missing; install it: apt-get install %s (dnf install %s)"
                .formatted(tool.program(), tool.debian(), tool.redHat()));
      }
    }
  }

  private record Tool(String program, String debian, String redHat) {}

  /** Updates the hosts' firewalls in parallel, so that they drop exactly these packets. */
  public void apply(Cuts cuts) {
    List<Thread> changing = new ArrayList<>();
    List<String> problems = Collections.synchronizedList(new ArrayList<>());
    for (Host host : topology.hosts()) {
      String rules = cuts.rules(topology, host.name());
      if (!rules.equals(applied.put(host.name(), rules))) {
        changing.add(
            Thread.ofPlatform().start(() -> setRules(host.name(), rules).ifPresent(problems::add)));
      }
    }
    changing.forEach(Await::ended);
    if (!problems.isEmpty()) {
      applied.clear();
      throw new DrillFailed(String.join("; ", problems));
    }
  }

  private Optional<String> setRules(String host, String rules) {
    try {
      Shell.run(
          Topology.words("ip netns exec %s nft -f -".formatted(topology.namespace(host))), rules);
      return Optional.empty();
    } catch (DrillFailed refused) {
      return Optional.of(refused.what());
    }
  }

  /** Brings a host's link up or down. */
  public void setCarrier(String host, boolean carrier) {
    Shell.run(
        Topology.words(
            "ip -n %s link set %s %s"
                .formatted(
                    topology.bridgeNamespace(),
                    topology.host(host).port(),
                    carrier ? "up" : "down")));
  }

  /** Sets whether the bridge forwards a host's packets. The host cannot detect the change. */
  public void setForwarding(String host, boolean forwarding) {
    Shell.run(
        Topology.words(
            "bridge -n %s link set dev %s state %d"
                .formatted(
                    topology.bridgeNamespace(), topology.host(host).port(), forwarding ? 3 : 0)));
  }

  /** Removes the VIP from a host's interface, as a power failure would. */
  public void forgetVip(String host) {
    String namespace = topology.namespace(host);
    String addresses = Shell.run(Topology.words("ip -n %s -br addr".formatted(namespace)));
    String vip = topology.subnet().withPrefix(topology.subnet().vip());
    if (addresses.contains(vip)) {
      Shell.run(
          Topology.words("ip -n %s addr del %s dev %s".formatted(namespace, vip, Topology.DEVICE)));
    }
  }

  /** Returns the PIDs of all processes on a host. */
  public List<Long> processes(String host) {
    return processesIn(topology.namespace(host));
  }

  /** Kills all processes on a host. */
  public void killAll(String host) {
    killAllIn(topology.namespace(host));
  }

  /** Returns the existing namespaces of a lab. */
  public static List<String> namespaces(String id) {
    String[] names = NAMED.toFile().list((directory, name) -> name.startsWith(Topology.prefix(id)));
    return names == null ? List.of() : List.of(names).stream().sorted().toList();
  }

  /** Deletes a lab's namespaces and kills their processes. Returns whether any existed. */
  static boolean remove(String id) {
    List<String> names = namespaces(id);
    for (String name : names) {
      killAllIn(name);
      Shell.run(List.of("ip", "netns", "del", name));
    }
    return !names.isEmpty();
  }

  private static void killAllIn(String namespace) {
    boolean gone =
        Await.holds(
            KILL_LIMIT,
            () -> {
              List<Long> found = processesIn(namespace);
              found.forEach(Signals::kill);
              return found.isEmpty();
            });
    if (!gone) {
      throw new DrillFailed(
          "processes %s of namespace %s cannot be ended"
              .formatted(processesIn(namespace), namespace));
    }
  }

  private static List<Long> processesIn(String namespace) {
    Optional<Object> wanted = identity(NAMED.resolve(namespace));
    List<Long> found = new ArrayList<>();
    String[] names = new File("/proc").list((proc, name) -> Character.isDigit(name.charAt(0)));
    for (String name : wanted.isEmpty() || names == null ? new String[0] : names) {
      Optional<Object> network = identity(PROC.resolve(name).resolve("ns").resolve("net"));
      if (network.equals(wanted) && isAlive(Long.parseLong(name))) {
        found.add(Long.parseLong(name));
      }
    }
    return found;
  }

  private static boolean isAlive(long process) {
    return ProcessStat.read(process).filter(ProcessStat::isAlive).isPresent();
  }

  /** Returns the device and inode, which identify a namespace wherever it is mounted. */
  private static Optional<Object> identity(Path path) {
    try {
      return Optional.ofNullable(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** Sends SIGSTOP to all processes on a host. */
  public void freeze(String host) {
    // The second round finds children that were forked during the first.
    for (int round = 0; round < 2; round++) {
      processes(host).forEach(process -> Libc.kill(process, Libc.SIGSTOP));
    }
  }

  /**
   * Makes every node drop the UDP datagrams with which the guards of other hosts renew the lease,
   * or lets them pass again.
   */
  public void dropDatagrams(boolean drops) {
    String table = "inet regent_lab_datagrams";
    String removal = "table %s\ndelete table %s\n".formatted(table, table);
    String rules =
        """
        table %s {
          chain arriving {
            type filter hook input priority 0; iifname "%s" udp dport 7400 drop
          }
        }
        """
            .formatted(table, Topology.DEVICE);
    for (Host host : topology.nodes()) {
      setRules(host.name(), drops ? removal + rules : removal)
          .ifPresent(problem -> {
            throw new DrillFailed(problem);
          });
    }
  }
}
