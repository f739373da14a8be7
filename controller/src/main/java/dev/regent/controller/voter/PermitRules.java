package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseRules;
import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitTerms;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a voter may have a permit open, that is, in force. The permit lets the voter's
 * keeper extend the lease grant when the holder's guard asks. This class also applies the keeper's
 * extensions to the voter's lease slot (G1, G2).
 */
public final class PermitRules {
  private PermitRules() {}

  /**
   * Returns the terms of the permit that this voter issues when it grants or renews the lease with
   * {@code ack}.
   */
  public static PermitTerms terms(VoterState voter, Message.LeaseAck ack, PermitKey key) {
    Duration ttl =
        LeaseRules.ttl(ack.ttl(), voter.replica().state().orElseThrow(), maximumTtl(voter));
    return new PermitTerms(key, ack.token(), ttl, ack.votersSince(), ack.voter().incarnation());
  }

  /**
   * Returns whether a permit may be open (G1). A permit stays open after a pause has begun, so that
   * the guard does not kill PostgreSQL before its daemon has heard of that pause.
   */
  public static boolean allows(VoterState voter, PermitTerms terms, MonotonicTime now) {
    boolean holdsSlot =
        voter.slot().occupant().equals(Optional.of(terms.token())) && !voter.slot().isFree(now);
    return holdsSlot
        && issuedIn(voter, terms)
            .filter(phase -> phase instanceof Phase.Paused || isLeasable(phase, terms))
            .isPresent();
  }

  /** Returns the voter's state with an extension that its keeper has made (G2). */
  public static VoterState extended(VoterState voter, Extension extension, MonotonicTime now) {
    LeaseSlot slot =
        switch (voter.slot()) {
          case LeaseSlot.Held held -> held.granted(held.token(), held.session(), extension.until());
          case LeaseSlot.Empty _, LeaseSlot.Unknown _ -> afterRestart(voter, extension, now);
        };
    return voter.with(slot, voter.watch().extended(extension));
  }

  /**
   * Returns the lease slot after a restart, from a permit that was still open when the voter
   * stopped. The permit shows which token holds the slot, so that token can be renewed at once
   * (V3). Every other token waits for as long as any lease can last (the maximum TTL), and until
   * the keeper's last extension has expired.
   */
  private static LeaseSlot afterRestart(VoterState voter, Extension extension, MonotonicTime now) {
    PermitTerms terms = extension.terms();
    MonotonicTime until = MonotonicTime.max(now.plus(maximumTtl(voter)), extension.until());
    return issuedIn(voter, terms)
        .filter(phase -> isLeasable(phase, terms))
        .flatMap(Phase::lastHolder)
        .<LeaseSlot>map(holder -> new LeaseSlot.Held(terms.token(), holder, until))
        .orElse(new LeaseSlot.Unknown(until));
  }

  /**
   * Returns the phase in this voter's newest ledger entry, which says where the primary role
   * stands. The result is empty unless the permit was issued by the voter's current incarnation,
   * under the current voter set.
   */
  private static Optional<Phase> issuedIn(VoterState voter, PermitTerms terms) {
    Replica replica = voter.replica();
    return replica
        .state()
        .filter(_ -> replica.isVoter() && replica.incarnation().equals(Optional.of(terms.voter())))
        .filter(state -> state.voters().since().equals(terms.votersSince()))
        .map(DatabaseState::phase);
  }

  private static boolean isLeasable(Phase phase, PermitTerms terms) {
    return phase.leasable().equals(Optional.of(terms.token()));
  }

  private static Duration maximumTtl(VoterState voter) {
    return voter.replica().ttl(voter.setup().lease().ttl());
  }
}
