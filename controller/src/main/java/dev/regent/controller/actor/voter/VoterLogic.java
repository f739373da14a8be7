package dev.regent.controller.actor.voter;

import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.MonotonicTime;
import java.time.Instant;
import java.util.Optional;

/**
 * The voter's decision logic, which has no side effects, as its actor calls it. A test can replace
 * it with a script.
 */
public interface VoterLogic {
  VoterState initial(VoterSetup setup, Replica recovered, MonotonicTime now);

  VoterStep decide(VoterState state, VoterInput input, MonotonicTime now, Instant wall);

  MonotonicTime nextWake(VoterState state);

  /** Returns {@link VoterRules}. */
  static VoterLogic core() {
    return core(Optional.empty());
  }

  /**
   * Returns {@link VoterRules} for one voter, across all its restarts within one daemon.
   *
   * <p>A restarted voter has forgotten its lease grants, so it waits for one maximum TTL before it
   * grants a lease again (V3).
   *
   * @param journalOpened when this daemon opened the journal. No earlier daemon can have granted a
   *     lease after that time, so the wait is counted from it. This holds only until the voter
   *     first processes an input, because it may then grant a lease itself. After that, or if this
   *     time is absent, the wait is counted from the voter's restart.
   */
  static VoterLogic core(Optional<MonotonicTime> journalOpened) {
    return new VoterLogic() {
      private volatile Optional<MonotonicTime> silentSince = journalOpened;

      @Override
      public VoterState initial(VoterSetup setup, Replica recovered, MonotonicTime now) {
        return VoterRules.initial(setup, recovered, now, silentSince.orElse(now));
      }

      @Override
      public VoterStep decide(VoterState state, VoterInput input, MonotonicTime now, Instant wall) {
        silentSince = Optional.empty();
        return VoterRules.decide(state, input, now, wall);
      }

      @Override
      public MonotonicTime nextWake(VoterState state) {
        return VoterRules.nextWake(state);
      }
    };
  }
}
