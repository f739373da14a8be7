package dev.regent.simulation.harness.hosts;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The packet loss between nodes. The receiving host drops the packets silently, including ARP.
 *
 * <p>Clients lose contact with a node if and only if it is cut off from every other node in both
 * directions. So a cut between two nodes affects only them, and an isolated node is isolated from
 * all hosts.
 *
 * @param ways the directions that lose packets
 * @param unheard the hosts whose gratuitous ARP for the VIP is dropped
 */
public record Cuts(SortedMap<Direction, Loss> ways, SortedSet<String> unheard) {
  public static final Cuts NONE = new Cuts(new TreeMap<>(), new TreeSet<>());

  private static final String TABLE = "netdev regent_lab";

  public Cuts {
    ways = new TreeMap<>(ways);
    unheard = new TreeSet<>(unheard);
  }

  /**
   * The packet loss in one direction.
   *
   * @param cut the kinds of traffic that are dropped completely
   * @param percent the percentage of all other packets that is dropped at random
   */
  record Loss(SortedSet<Traffic> cut, int percent) {
    private static final Loss NOTHING = new Loss(new TreeSet<>(), 0);

    Loss {
      cut = new TreeSet<>(cut);
    }

    private Loss with(Traffic traffic) {
      SortedSet<Traffic> more = new TreeSet<>(cut);
      more.add(traffic);
      return new Loss(more, percent);
    }

    private Loss without(Traffic traffic) {
      SortedSet<Traffic> less = new TreeSet<>(cut);
      less.remove(traffic);
      return new Loss(less, percent);
    }
  }

  public Cuts cut(Collection<Direction> some, Traffic traffic) {
    return each(some, loss -> loss.with(traffic));
  }

  public Cuts reconnect(Collection<Direction> some, Traffic traffic) {
    return each(some, loss -> loss.without(traffic));
  }

  public Cuts lose(Collection<Direction> some, int percent) {
    return each(some, loss -> new Loss(loss.cut(), percent));
  }

  public Cuts mend(Collection<Direction> some) {
    return each(some, loss -> Loss.NOTHING);
  }

  private Cuts each(Collection<Direction> some, UnaryOperator<Loss> change) {
    SortedMap<Direction, Loss> changed = new TreeMap<>(ways);
    for (Direction way : some) {
      changed.put(way, change.apply(loss(way)));
    }
    changed.values().removeIf(Loss.NOTHING::equals);
    return new Cuts(changed, unheard);
  }

  /** Drops the host's gratuitous ARP, so that other hosts keep their ARP entry for the VIP. */
  public Cuts unheard(String host) {
    SortedSet<String> more = new TreeSet<>(unheard);
    more.add(host);
    return new Cuts(ways, more);
  }

  private Loss loss(Direction way) {
    return Optional.ofNullable(ways.get(way)).orElse(Loss.NOTHING);
  }

  /** Returns a host's firewall rules as input for {@code nft -f}. They replace the old rules. */
  String rules(Topology topology, String host) {
    List<String> rules = new ArrayList<>();
    for (Host from : topology.hosts()) {
      if (!from.name().equals(host)) {
        if (unheard.contains(from.name())) {
          rules.add(
              "ether saddr %s arp saddr ip %s arp daddr ip %s drop"
                  .formatted(from.mac(), Topology.VIP, Topology.VIP));
        }
        rules.addAll(rules(topology, from, topology.host(host)));
      }
    }
    return """
    table %s
    delete table %s
    table %s {
      chain arriving {
        type filter hook ingress device "%s" priority 0; policy accept;
    %s  }
    }
    """
        .formatted(TABLE, TABLE, TABLE, Topology.DEVICE, lines(rules));
  }

  private static String lines(List<String> rules) {
    StringBuilder text = new StringBuilder();
    rules.forEach(rule -> text.append("    ").append(rule).append('\n'));
    return text.toString();
  }

  private List<String> rules(Topology topology, Host from, Host to) {
    String sender =
        from.segment() == to.segment() ? "ether saddr " + from.mac() : "ip saddr " + from.address();
    if (!from.isNode() || !to.isNode()) {
      Host node = from.isNode() ? from : to;
      boolean cut = node.isNode() && isAlone(topology, node.name());
      return cut ? List.of(sender + " drop") : List.of();
    }
    Loss loss = loss(new Direction(from.name(), to.name()));
    List<String> rules = new ArrayList<>();
    for (Traffic traffic : loss.cut()) {
      traffic.matches().forEach(match -> rules.add(sender + match + " drop"));
    }
    if (loss.percent() > 0) {
      rules.add("%s numgen random mod 100 < %d drop".formatted(sender, loss.percent()));
    }
    return rules;
  }

  private boolean isAlone(Topology topology, String node) {
    return topology.nodes().stream()
        .map(Host::name)
        .filter(other -> !other.equals(node))
        .flatMap(other -> Direction.both(node, other).stream())
        .allMatch(way -> loss(way).cut().contains(Traffic.ALL));
  }
}
