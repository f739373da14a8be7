package dev.regent.agent.service.pooler;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerPort;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * Decides to which server each port of an {@link ApplicationPooler}, the pooler on a machine
 * outside the cluster, sends its statements. It decides from the servers' notices, in which each
 * server says whether it takes writes or reads, and whether it is about to stop. It has no side
 * effects.
 *
 * @param notices the notices of the servers that have answered recently, with the highest timeline
 *     first, and the newest first within a timeline
 */
record NoticeRouting(SequencedMap<NodeId, RouteNotice> notices) implements Routes {
  @Override
  public Optional<NodeId> target(
      PoolerPort kind, Optional<NodeId> current, Predicate<NodeId> answers) {
    Optional<NodeId> primary = offering(RouteNotice.Offer.WRITES).stream().findFirst();
    if (kind != PoolerPort.READ) {
      return primary;
    }
    List<NodeId> standbys = offering(RouteNotice.Offer.READS);
    return current.filter(standbys::contains).or(standbys.stream()::findFirst).or(() -> primary);
  }

  private List<NodeId> offering(RouteNotice.Offer offer) {
    return notices.entrySet().stream()
        .filter(one -> one.getValue().offer() == offer && one.getValue().drain().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public boolean isHeard(NodeId node) {
    return notices.containsKey(node);
  }

  /**
   * Returns false. This machine has no ledger that could tell it that a primary was revoked, and
   * learns of a failover only from the new primary.
   */
  @Override
  public boolean isDeposed(NodeId node) {
    return false;
  }

  @Override
  public Optional<Drain> drain() {
    return notices.entrySet().stream()
        .sorted(Comparator.comparing(one -> one.getValue().offer() != RouteNotice.Offer.WRITES))
        .flatMap(one -> one.getValue().drain().map(id -> new Drain(one.getKey(), id)).stream())
        .findFirst();
  }

  /**
   * Returns the primary's notice, from which the pooler takes its settings and its list of servers.
   * It is empty if no primary has answered, or if the primary is about to stop.
   */
  Optional<RouteNotice> ofPrimary() {
    return offering(RouteNotice.Offer.WRITES).stream().findFirst().map(notices::get);
  }
}
