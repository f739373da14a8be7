package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The network of a lab, which is a test cluster on this machine: a network namespace for each host,
 * and one more namespace that holds a bridge for each subnet.
 *
 * <p>No interface of a lab is ever in the machine's own network, and every namespace has the lab's
 * ID in its name. So labs do not interfere with each other, and deleting the namespaces deletes the
 * whole network.
 *
 * @param id lowercase letters and digits
 */
public record Topology(String id, List<Host> hosts) {
  public static final String DEVICE = "eth0";
  public static final String VIP = "192.0.2.100";
  public static final String CLIENT_BY_VIP = "c1";
  public static final String CLIENT_BY_HOSTS = "c2";

  private static final String BRIDGE = "bridge";
  private static final int PREFIX = 24;
  private static final int FIRST_DATA = 11;
  private static final int FIRST_WITNESS = 31;
  private static final int FIRST_CLIENT = 201;

  public Topology {
    hosts = List.copyOf(hosts);
  }

  /** Returns a topology with the given nodes and two clients. */
  public static Topology of(String id, List<NodeId> dataNodes, List<NodeId> witnesses) {
    List<Host> hosts = new ArrayList<>();
    add(hosts, Host.Kind.DATA, FIRST_DATA, dataNodes.stream().map(NodeId::name).toList());
    add(hosts, Host.Kind.WITNESS, FIRST_WITNESS, witnesses.stream().map(NodeId::name).toList());
    add(hosts, Host.Kind.CLIENT, FIRST_CLIENT, List.of(CLIENT_BY_VIP, CLIENT_BY_HOSTS));
    return new Topology(id, hosts);
  }

  private static void add(List<Host> hosts, Host.Kind kind, int first, List<String> names) {
    for (String name : names) {
      hosts.add(new Host(name, kind, first + names.indexOf(name), Subnet.IPV4));
    }
  }

  /** Returns the same hosts with the addresses of another subnet. */
  public Topology in(Subnet subnet) {
    return new Topology(
        id,
        hosts.stream().map(one -> new Host(one.name(), one.kind(), one.number(), subnet)).toList());
  }

  /** Moves the nodes of up to three zones into a subnet each. The clients are in the fourth. */
  Topology spreadOver(SortedMap<NodeId, Zone> zones) {
    List<Zone> subnets = zones.values().stream().distinct().toList();
    List<Host> spread = new ArrayList<>();
    for (Host host : hosts) {
      int subnet = host.isNode() ? subnets.indexOf(zones.get(new NodeId(host.name()))) : 0;
      int number = host.number() + subnet * Router.SUBNET_SIZE;
      spread.add(new Host(host.name(), host.kind(), number, Subnet.ROUTED));
    }
    return new Topology(id, spread);
  }

  public Subnet subnet() {
    return hosts.getFirst().subnet();
  }

  /** Returns the VIP with its prefix length. */
  public static String vip() {
    return VIP + "/" + PREFIX;
  }

  /** Returns the network address with its prefix length. */
  static String network() {
    return "192.0.2.0/" + PREFIX;
  }

  /** Returns the prefix of the names of a lab's namespaces, which no other lab shares. */
  public static String prefix(String id) {
    return "regent-" + id + "-";
  }

  public String namespace(String host) {
    return prefix(id) + host;
  }

  String bridgeNamespace() {
    return namespace(BRIDGE);
  }

  public Host host(String name) {
    return hosts.stream().filter(host -> host.name().equals(name)).findFirst().orElseThrow();
  }

  public List<Host> nodes() {
    return hosts.stream().filter(Host::isNode).toList();
  }

  /** Returns the commands that build the network, in order. */
  List<List<String>> commands() {
    List<List<String>> commands = new ArrayList<>();
    String bridge = bridgeNamespace();
    commands.add(words("ip netns add " + bridge));
    for (String name : hosts.stream().map(Host::bridge).distinct().toList()) {
      commands.add(words("ip -n %s link add %s up type bridge".formatted(bridge, name)));
    }
    for (Host host : hosts) {
      String own = namespace(host.name());
      commands.add(words("ip netns add " + own));
      commands.add(words("ip -n %s link set lo up".formatted(own)));
      commands.add(
          words(
              "ip -n %s link add %s type veth peer name %s address %s netns %s"
                  .formatted(bridge, host.port(), DEVICE, host.mac(), own)));
      commands.add(
          words("ip -n %s link set %s master %s up".formatted(bridge, host.port(), host.bridge())));
      if (subnet() == Subnet.IPV6) {
        // Keep the address when the link goes down. On a real machine, a network manager would
        // restore it.
        String settings = "net.ipv6.conf.%s.".formatted(DEVICE);
        commands.add(
            words(
                "ip netns exec %s sysctl -q %skeep_addr_on_down=1 %saccept_dad=0"
                    .formatted(own, settings, settings)));
      }
      String address = subnet().withPrefix(host.address());
      commands.add(words("ip -n %s addr add %s dev %s".formatted(own, address, DEVICE)));
      commands.add(words("ip -n %s link set %s up".formatted(own, DEVICE)));
    }
    commands.add(believing(namespace(CLIENT_BY_VIP)));
    return commands;
  }

  /**
   * Makes a client probe a stale neighbor entry after 50 s instead of 5 s. Like a router, it then
   * learns of the VIP's new holder in time only through gratuitous ARP.
   */
  private List<String> believing(String namespace) {
    return words(
        "ip -n %s ntable change name %s_cache dev %s base_reachable 1000 delay_probe 50000"
            .formatted(namespace, subnet() == Subnet.IPV6 ? "ndisc" : "arp", DEVICE));
  }

  public static List<String> words(String command) {
    return List.of(command.split(" "));
  }
}
