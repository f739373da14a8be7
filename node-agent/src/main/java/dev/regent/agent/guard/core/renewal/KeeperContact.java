package dev.regent.agent.guard.core.renewal;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;

/**
 * What a guard has heard from one keeper.
 *
 * @param round when the guard sent the newest renewal request that this keeper has acknowledged, or
 *     zero
 * @param deadline the latest deadline that this keeper's acknowledgments allow, or zero
 * @param heardAt when the keeper last answered, or when the guard learned of it
 */
public record KeeperContact(
    RenewalPlan.Keeper keeper, MonotonicTime round, MonotonicTime deadline, MonotonicTime heardAt) {
  public NodeId node() {
    return keeper.voter().node();
  }

  /**
   * Counts an acknowledgment. It may be for an earlier round, because a round trip can take longer
   * than the renewal interval.
   */
  public KeeperContact acknowledged(MonotonicTime sentAt, MonotonicTime now) {
    return new KeeperContact(
        keeper,
        MonotonicTime.max(round, sentAt),
        MonotonicTime.max(deadline, sentAt.plus(keeper.validFor())),
        now);
  }
}
