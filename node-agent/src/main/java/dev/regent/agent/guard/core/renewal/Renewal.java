package dev.regent.agent.guard.core.renewal;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.permit.PermitKey;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The guard's own renewal of the armed token (G4). A round is one renewal request to every keeper.
 *
 * @param plan the token, the voters, the keepers and the timings, as the daemon last sent them
 * @param open whether the server has admitted clients, and has not exited since
 * @param fedAt when the daemon last armed the guard
 * @param nextRound when the next round is due
 */
public record Renewal(
    RenewalPlan plan,
    List<KeeperContact> contacts,
    boolean open,
    MonotonicTime fedAt,
    MonotonicTime nextRound,
    RenewalGaps gaps) {
  public static Renewal begin(RenewalPlan plan, MonotonicTime now) {
    return new Renewal(plan, List.of(), false, now, now, RenewalGaps.since(now)).with(plan, now);
  }

  /** Takes a newer plan for the same token, and makes a round due at once. */
  public Renewal with(RenewalPlan next, MonotonicTime now) {
    SortedMap<NodeId, KeeperContact> merged = new TreeMap<>();
    contacts.forEach(contact -> merged.put(contact.node(), contact));
    for (RenewalPlan.Keeper keeper : next.keepers()) {
      merged.merge(
          keeper.voter().node(),
          new KeeperContact(keeper, MonotonicTime.ZERO, MonotonicTime.ZERO, now),
          (known, fresh) -> known.keeper().equals(keeper) ? known : fresh);
    }
    List<KeeperContact> named =
        merged.values().stream().filter(one -> next.voters().names(one.keeper().voter())).toList();
    return new Renewal(next, named, open || next.open(), fedAt, now, gaps);
  }

  public Renewal acknowledged(PermitKey key, MonotonicTime round, MonotonicTime now) {
    List<KeeperContact> counted =
        contacts.stream()
            .map(
                one -> one.keeper().permit().key().equals(key) ? one.acknowledged(round, now) : one)
            .toList();
    return new Renewal(plan, counted, open, fedAt, nextRound, gaps);
  }

  /** Records a renewal by the daemon. */
  public Renewal fed(MonotonicTime deadline, MonotonicTime now) {
    MonotonicTime round = deadline.minus(plan.timing().guardAfter());
    return new Renewal(plan, contacts, open, now, nextRound, gaps).renewed(round, now);
  }

  public Renewal renewed(MonotonicTime round, MonotonicTime now) {
    return new Renewal(
        plan, contacts, open, fedAt, nextRound, gaps.renewed(round, plan.timing().interval(), now));
  }

  public Renewal closed() {
    return new Renewal(plan, contacts, false, fedAt, nextRound, gaps);
  }

  public Renewal dueAt(MonotonicTime next) {
    return new Renewal(plan, contacts, open, fedAt, next, gaps);
  }

  /**
   * Returns the latest time t such that {@code time} is at least t for a majority of the keepers,
   * or zero if there is none.
   */
  public MonotonicTime atMajority(Function<KeeperContact, MonotonicTime> time) {
    MonotonicTime best = MonotonicTime.ZERO;
    for (KeeperContact contact : contacts) {
      MonotonicTime candidate = time.apply(contact);
      List<Voter> reached =
          contacts.stream()
              .filter(other -> time.apply(other).isAtLeast(candidate))
              .map(other -> other.keeper().voter())
              .toList();
      if (plan.voters().isMajority(reached)) {
        best = MonotonicTime.max(best, candidate);
      }
    }
    return best;
  }
}
