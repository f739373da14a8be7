package dev.regent.simulation.lab.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records the state of each node over time, as observers such as {@link NodeProbe} report it. This
 * class is thread-safe.
 */
public final class NodeTimelines {
  private final List<Seen> seen = new ArrayList<>();
  private final SortedMap<String, NodeSnapshot> last = new TreeMap<>();

  private record Seen(MonotonicTime at, String node, NodeSnapshot look) {}

  /**
   * Records a node's state from the given time on. The calls for one node must be in order of time.
   */
  public synchronized void show(MonotonicTime at, String node, NodeSnapshot look) {
    if (!look.equals(last.put(node, look))) {
      seen.add(new Seen(at, node, look));
    }
  }

  /** Returns the nodes that have the VIP now. */
  synchronized List<String> holders() {
    return last.entrySet().stream()
        .filter(each -> each.getValue().vip())
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns all changes in order, with their times in nanoseconds since {@code start}. The last
   * state that each node had before {@code start} appears as a change at time 0.
   */
  public synchronized List<Change> since(MonotonicTime start) {
    SortedMap<String, NodeSnapshot> first = new TreeMap<>();
    List<Change> changes = new ArrayList<>();
    for (Seen each : seen) {
      if (each.at().isBefore(start)) {
        first.put(each.node(), each.look());
      } else {
        changes.add(new Change(each.at().since(start).toNanos(), each.node(), each.look()));
      }
    }
    first.forEach((node, look) -> changes.add(new Change(0, node, look)));
    changes.sort(Comparator.comparingLong(Change::at));
    return changes;
  }
}
