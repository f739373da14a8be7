package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.Membership;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Voter;
import java.time.Duration;

/** Decides about a primary whose guard renews the lease while its daemon is away (G6, G7). */
public final class UnattendedPrimary {
  /**
   * How long the primary may serve without reports if Akka Cluster has downed its daemon, that is,
   * removed it from its members. Otherwise it may serve twice as long. A daemon can need 30 s to
   * restart on an overloaded machine.
   */
  static final Duration GRACE = Duration.ofSeconds(60);

  private UnattendedPrimary() {}

  /** Returns whether a majority of the voters hears the holder's guard, but not its daemon. */
  public static boolean isUnattended(RoleView view) {
    Duration missed = view.lease().oneRenewalLost();
    return view.state()
        .voters()
        .isMajority((Voter voter) ->
            view.observations()
                .slot(voter.node())
                .filter(heard -> heard.isWithin(view.election().electionTimeout(), view.now()))
                .map(heard -> heard.what().slot())
                .filter(slot ->
                    slot.daemonSilence().minusMillis(slot.silentMillis()).compareTo(missed) > 0)
                .filter(slot -> !slot.free())
                .isPresent());
  }

  /**
   * Returns whether the holder has not reported for so long that a standby should replace it. While
   * the holder's daemon is away, no process would notice if its PostgreSQL hung.
   *
   * <p>The leader must be in contact with another voter. A leader that has just woken from a freeze
   * has no such contact, and so does not blame the holder for the reports that the leader itself
   * has missed.
   */
  public static boolean isOverdue(RoleView view, NodeId holder) {
    boolean downed = view.observations().membership().state(holder) == Membership.State.DOWNED;
    MonotonicTime leadingSince = view.leaderMemory().leadingSince();
    MonotonicTime since =
        view.observations()
            .report(holder)
            .map(heard -> MonotonicTime.max(heard.at(), leadingSince))
            .orElse(leadingSince);
    return view.now().isAtLeast(since.plus(downed ? GRACE : GRACE.multipliedBy(2)))
        && !view.contacts().isEmpty()
        && isUnattended(view)
        && Succession.isPossible(view, holder)
        && !Misreading.keepsHolder(view, holder);
  }
}
