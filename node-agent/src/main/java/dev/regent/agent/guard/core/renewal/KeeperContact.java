package dev.regent.agent.guard.core.renewal;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;

/**
 * What a guard has heard from one keeper.
 *
 * @param round when the guard sent the newest renewal request that this keeper has acknowledged, or
 *     zero
 * @param deadline the time until which the guard may let the server run according to this keeper's
 *     acknowledgments, or zero
 * @param heardAt when the keeper last answered, or when the guard learned of it
 */
public record KeeperContact(
    RenewalPlan.Keeper keeper, MonotonicTime round, MonotonicTime deadline, MonotonicTime heardAt) {
  public NodeId node() {
    return keeper.voter().node();
  }

  /**
   * Counts the acknowledgment of the request that was sent at {@code sentAt}. That need not be the
   * newest request, because an answer can take longer than the renewal interval.
   */
  public KeeperContact acknowledged(MonotonicTime sentAt, MonotonicTime now) {
    return new KeeperContact(
        keeper,
        MonotonicTime.max(round, sentAt),
        MonotonicTime.max(deadline, sentAt.plus(keeper.validFor())),
        now);
  }
}
