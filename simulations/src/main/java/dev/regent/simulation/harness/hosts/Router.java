package dev.regent.simulation.harness.hosts;

import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Routes between the subnets of a lab with zones, and delays the packets between two zones. The
 * clients' subnet has no delay to any zone, so that the clients measure only the cluster.
 *
 * <p>The router runs in the network namespace that holds the bridges. It sends a packet for another
 * zone into a <em>line</em>, which is a pair of interfaces with a delay between them, and routes it
 * again at the line's end.
 */
public final class Router {
  static final int SUBNET_SIZE = 64;

  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** Both ends of a line have this address, so that a line needs no ARP. */
  private static final String LINE_MAC = "02:00:c0:00:03:01";

  private static final int TABLE_OF_DATA_NODES = 1;
  private static final int TABLE_OF_WITNESS = 2;

  /** The distance between two zones. */
  public enum Distance {
    NEAR(2),
    FAR(40);

    private final int millis;

    Distance(int millis) {
      this.millis = millis;
    }

    public Duration roundTrip() {
      return Duration.ofMillis(millis);
    }

    private String line() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Topology topology;

  public Router(Topology topology) {
    this.topology = topology;
  }

  /**
   * Connects the subnets, whose hosts and bridges must exist. The witness starts at the distance
   * {@link Distance#FAR} from the other zones.
   */
  void build() {
    // Disable reverse path filtering, because a packet from the end of a line does not arrive on
    // the interface of its sender's subnet.
    run(
        "sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0"
            + " net.ipv4.conf.default.rp_filter=0");
    for (Distance distance : Distance.values()) {
      addLine(distance.line(), distance.millis / 2);
    }
    List<Integer> subnets = topology.hosts().stream().map(Host::segment).distinct().toList();
    for (int subnet : subnets) {
      run("ip addr add %s dev br%d".formatted(Subnet.ROUTED.withPrefix(gateway(subnet)), subnet));
    }
    topology.hosts().forEach(this::connect);
    run(
        "ip route add default dev %s table %d"
            .formatted(Distance.NEAR.line(), TABLE_OF_DATA_NODES));
    moveWitness(Distance.FAR);
  }

  /** Sets the distance between the witness and every other zone. */
  public void moveWitness(Distance distance) {
    run("ip route replace default dev %s table %d".formatted(distance.line(), TABLE_OF_WITNESS));
  }

  private static String gateway(int subnet) {
    return Subnet.ROUTED.address(subnet * SUBNET_SIZE + 1);
  }

  private void connect(Host host) {
    String namespace = topology.namespace(host.name());
    Shell.run(
        Topology.words(
            "ip -n %s route add default via %s".formatted(namespace, gateway(host.segment()))));
    // Use permanent ARP entries. A lost zone must be silent, so the router must not report a host
    // as unreachable when it fails to answer ARP.
    run(
        "ip neigh add %s lladdr %s dev %s nud permanent"
            .formatted(host.address(), host.mac(), host.bridge()));
    for (Host to : topology.nodes()) {
      if (host.isNode() && to.segment() != host.segment()) {
        boolean isWitness = host.kind() == Host.Kind.WITNESS || to.kind() == Host.Kind.WITNESS;
        run(
            "ip rule add iif %s from %s to %s table %d"
                .formatted(
                    host.bridge(),
                    host.address(),
                    to.address(),
                    isWitness ? TABLE_OF_WITNESS : TABLE_OF_DATA_NODES));
      }
    }
  }

  private void addLine(String line, int millis) {
    String end = line + "-end";
    run("ip link add %s type veth peer name %s".formatted(line, end));
    String netem = "tc qdisc add dev %s root netem delay %dms limit 100000".formatted(line, millis);
    if (Shell.attempt(netem, inside(netem), "", LIMIT).code() != 0) {
      run("ip link del " + line);
      startWirefilter(line, end, millis);
    }
    for (String device : List.of(line, end)) {
      run("ip link set %s address %s arp off up".formatted(device, LINE_MAC));
    }
  }

  /**
   * Creates a line with wirefilter, for kernels without netem. The program creates both interfaces,
   * and is killed when the router's namespace is removed.
   */
  private void startWirefilter(String line, String end, int millis) {
    if (!Shell.has("wirefilter")) {
      throw new CannotStart(
          "this kernel has no netem, and wirefilter is missing; install it:"
              + " apt-get install vde-wirefilter");
    }
    try {
      // The option -v splits its value at the first colon, and a URL contains one, so the first
      // interface's URL must come from a file.
      Path url = Files.writeString(Files.createTempFile("regent-line", ""), "tap://" + line + "\n");
      try {
        // Run it at the highest priority, so that a busy machine does not lengthen the delay.
        run("nice -n -20 wirefilter --daemon -d %d -v %s:tap://%s".formatted(millis, url, end));
      } finally {
        Files.delete(url);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void run(String command) {
    Shell.run(inside(command));
  }

  private List<String> inside(String command) {
    return Topology.words("ip netns exec %s %s".formatted(topology.bridgeNamespace(), command));
  }
}
