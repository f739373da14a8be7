package dev.regent.simulation.harness.faults;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Cuts;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Traffic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A step of one of the simulator's failure scenarios, translated for the lab, which runs real
 * daemons in network namespaces.
 */
public sealed interface LabStep {

  /** A change to which packets the network drops. */
  sealed interface OnNetwork extends LabStep {
    Cuts change(Cuts before);
  }

  /** Drops this traffic from now on. */
  record Cut(List<Direction> ways, Traffic traffic) implements OnNetwork {
    public Cut {
      ways = List.copyOf(ways);
    }

    @Override
    public Cuts change(Cuts before) {
      return before.cut(ways, traffic);
    }
  }

  /** Stops dropping this traffic. */
  record Reconnect(List<Direction> ways, Traffic traffic) implements OnNetwork {
    public Reconnect {
      ways = List.copyOf(ways);
    }

    @Override
    public Cuts change(Cuts before) {
      return before.reconnect(ways, traffic);
    }
  }

  /** Drops the given percentage of packets at random. */
  record Lose(List<Direction> ways, int percent) implements OnNetwork {
    public Lose {
      ways = List.copyOf(ways);
    }

    @Override
    public Cuts change(Cuts before) {
      return before.lose(ways, percent);
    }
  }

  /** Ends all packet loss in these directions. */
  record Mend(List<Direction> ways) implements OnNetwork {
    public Mend {
      ways = List.copyOf(ways);
    }

    @Override
    public Cuts change(Cuts before) {
      return before.mend(ways);
    }
  }

  /** Drops the host's gratuitous ARP announcements. */
  record Unheard(String host) implements OnNetwork {
    @Override
    public Cuts change(Cuts before) {
      return before.unheard(host);
    }
  }

  /** Ends all packet loss. */
  record Heal() implements OnNetwork {
    @Override
    public Cuts change(Cuts before) {
      return Cuts.NONE;
    }
  }

  /** Applies an operation to one host. */
  record Hurt(NodeId node, HostOperation operation) implements LabStep {}

  /**
   * An operator's command.
   *
   * @param at the node to which the command is sent, from that node's own host; if empty, the
   *     command is sent to the leader from a client's host
   */
  record Ask(Optional<NodeId> at, String command, Map<String, Object> fields) implements LabStep {
    public Ask {
      fields = new TreeMap<>(fields);
    }
  }

  /** A step that the lab cannot perform. */
  record Cannot(String why) implements LabStep {}
}
