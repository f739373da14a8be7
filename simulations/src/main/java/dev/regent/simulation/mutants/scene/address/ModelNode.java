package dev.regent.simulation.mutants.scene.address;

import dev.regent.agent.service.pooler.address.core.AddressChoice;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A data node of a {@link ModelNetwork}. A scene sets its fields directly, in place of the checks
 * that a real daemon runs.
 */
final class ModelNode {
  final NodeId id;
  final Map<NodeId, Told> heard = new HashMap<>();
  PoolerVerdict verdict = PoolerVerdict.SERVING;
  boolean majority = true;
  boolean canHold = true;
  boolean daemonRuns = true;
  boolean machineRuns = true;

  /**
   * False while a daemon that has just started neither decides nor reports anything about the
   * pooler's address.
   */
  boolean reportsAddress = true;

  AddressChoice choice = AddressChoice.start(false, MonotonicTime.ZERO);
  MonotonicTime expiry = MonotonicTime.ZERO;
  Told sent = new Told(Optional.empty(), Optional.empty(), MonotonicTime.ZERO);

  /**
   * What a node told the other nodes, and when.
   *
   * @param report the node's report on the pooler's address
   * @param target the primary to which the node's pooler sends transactions
   */
  record Told(Optional<AddressReport> report, Optional<NodeId> target, MonotonicTime at) {}

  ModelNode(NodeId id) {
    this.id = id;
  }

  boolean hasAddress(MonotonicTime now) {
    return machineRuns && now.isBefore(expiry);
  }

  void restartDaemon(MonotonicTime now) {
    machineRuns = true;
    daemonRuns = true;
    heard.clear();
    choice = AddressChoice.start(hasAddress(now), now);
  }
}
