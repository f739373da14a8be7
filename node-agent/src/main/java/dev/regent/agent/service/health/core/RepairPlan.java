package dev.regent.agent.service.health.core;

import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The steps that replace damaged data directories with copies of an undamaged one (Q4).
 *
 * @param switchover whether the primary must first give up its role
 * @param reinitialize the nodes to copy from the primary, one after another
 */
public record RepairPlan(boolean switchover, List<NodeId> reinitialize) {
  /**
   * Returns the plan, or nothing if there is no undamaged source for the copies (Q5). The source is
   * the primary, or another node if the primary is damaged.
   *
   * @param sound the nodes that a scan has just found undamaged
   */
  public static Optional<RepairPlan> of(NodeId primary, List<NodeId> sound, List<NodeId> damaged) {
    boolean hasSource = sound.contains(primary) || (damaged.contains(primary) && !sound.isEmpty());
    return hasSource
        ? Optional.of(new RepairPlan(damaged.contains(primary), damaged))
        : Optional.empty();
  }
}
