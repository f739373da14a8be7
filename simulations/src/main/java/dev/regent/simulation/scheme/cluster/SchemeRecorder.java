package dev.regent.simulation.scheme.cluster;

import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Recording.Change;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Observes a cluster after every event, and produces the recording of a run. */
public final class SchemeRecorder {
  private final SchemeCluster cluster;
  private final Predicate<SchemeHost> leads;
  private final SortedMap<String, NodeSnapshot> last = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();

  /**
   * Creates a recorder for the cluster.
   *
   * @param leads whether the high-availability tool that is being modeled regards a node as its
   *     leader
   */
  public SchemeRecorder(SchemeCluster cluster, Predicate<SchemeHost> leads) {
    this.cluster = cluster;
    this.leads = leads;
  }

  /** Runs the cluster up to the given time. */
  public Recording run(long end, SortedMap<String, String> cast) {
    look();
    while (cluster.agenda().step(end)) {
      look();
    }
    SchemeHost line = lastPrimary();
    boolean isGone = line.database().state() == Database.State.EMPTY;
    return new Recording(
        cluster.hosts().stream().map(SchemeHost::toString).toList(),
        cast,
        changes,
        cluster.marks(),
        List.of(),
        cluster.clients().service(),
        List.of(),
        SchemeClients.EACH,
        end,
        cluster.clients().missing(isGone ? new BitSet() : line.database().log().all()),
        isRedundant(),
        Optional.empty());
  }

  private void look() {
    for (SchemeHost host : cluster.hosts()) {
      NodeSnapshot look =
          new NodeSnapshot(part(host), host.hasVip(), host.isOn() && leads.test(host));
      if (!look.equals(last.put(host.toString(), look))) {
        changes.add(new Change(cluster.now(), host.toString(), look));
      }
    }
  }

  private static NodeSnapshot.Part part(SchemeHost host) {
    if (!host.isOn()) {
      return NodeSnapshot.Part.OFF;
    }
    if (host.isFrozen()) {
      return NodeSnapshot.Part.FROZEN;
    }
    return host.hasData() ? host.database().part() : NodeSnapshot.Part.WITNESS;
  }

  /**
   * Returns the node whose data counts as the final state, so that an acknowledged row is lost if
   * this node lacks it. A primary is preferred, and among several the one with the latest timeline.
   */
  private SchemeHost lastPrimary() {
    return cluster.dataHosts().stream()
        .max(
            Comparator.<SchemeHost, Boolean>comparing(
                    host -> host.database().state() != Database.State.EMPTY)
                .thenComparing(host -> host.database().isPrimary())
                .thenComparingInt(host -> host.database().log().timeline())
                .thenComparing(host -> !host.database().isInRecovery())
                .thenComparingInt(host -> host.database().log().size()))
        .orElseThrow();
  }

  private boolean isRedundant() {
    List<SchemeHost> primaries =
        cluster.dataHosts().stream().filter(host -> host.database().isPrimary()).toList();
    return primaries.size() == 1
        && cluster.dataHosts().stream()
            .filter(host -> host != primaries.getFirst())
            .allMatch(host ->
                host.database().upstream() == primaries.getFirst()
                    && cluster.streaming().isStreaming(host));
  }
}
