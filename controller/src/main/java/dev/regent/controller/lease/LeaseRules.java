package dev.regent.controller.lease;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;

/** Decides when a voter grants, renews and frees its lease slot (V1 to V4, V6). */
public final class LeaseRules {
  private LeaseRules() {}

  /** A voter's answer to a lease request. */
  public sealed interface Verdict {
    /** The requester holds the slot until {@code slot.until()}. */
    record Given(LeaseSlot.Held slot) implements Verdict {}

    /** The request is refused, and the slot is unchanged. */
    record Refused(Refusal why) implements Verdict {}
  }

  /** The reason why a lease request is refused. */
  public enum Refusal {
    /** The replica is not a voter, so it neither grants nor renews (V6). */
    NOT_A_VOTER,
    /**
     * The newest ledger entry that the voter has accepted does not name this token and session as
     * granted (V2).
     */
    NOT_GRANTED,
    /** Another token, or an unknown one, holds the slot (V1). */
    SLOT_TAKEN,
    /**
     * The voter has not accepted the ledger entry that sets the timing profile (a named set of
     * timings, including the TTL) under which the request is made, or the requested TTL is above
     * the voter's maximum (V8).
     */
    PROFILE_UNKNOWN
  }

  /**
   * Decides whether to grant or renew the slot (V1, V2).
   *
   * @param state the replica's accepted state, or empty if the replica is not a voter
   */
  public static Verdict request(
      LeaseSlot slot, Message.LeaseRequest request, Optional<DatabaseState> state, Clock clock) {
    if (state.isEmpty()) {
      return new Verdict.Refused(Refusal.NOT_A_VOTER);
    }
    if (!names(state.get().phase(), request.token(), request.session())) {
      return new Verdict.Refused(Refusal.NOT_GRANTED);
    }
    if (!slot.admits(request.token(), clock.now()) && !isFenced(slot, state.get().phase())) {
      return new Verdict.Refused(Refusal.SLOT_TAKEN);
    }
    if (request.terms().filter(terms -> !allows(state.get(), terms, clock)).isPresent()) {
      return new Verdict.Refused(Refusal.PROFILE_UNKNOWN);
    }
    MonotonicTime until =
        clock
            .now()
            .plus(ttl(request.terms().map(Message.LeaseTerms::ttl), state.get(), clock.ttl()));
    return new Verdict.Given(slot.granted(request.token(), request.session(), until));
  }

  /**
   * Returns whether this voter may grant the requested TTL. A restarted voter has forgotten its
   * grants, so it grants no lease to another token for one maximum TTL. That wait must be at least
   * as long as the requested TTL (V3, V8).
   *
   * <p>It is not enough that the voter's maximum TTL is high enough now, because it may come from a
   * proposal that was never committed, and a later entry may take it back. The request names the
   * revision at which its timing profile was set, and the voter must also have that profile or a
   * later one. That profile is never taken back, because a holder names only committed revisions.
   */
  private static boolean allows(DatabaseState state, Message.LeaseTerms terms, Clock clock) {
    return state.profile().filter(known -> !terms.since().isAbove(known.since())).isPresent()
        && terms.ttl().compareTo(clock.ttl()) <= 0;
  }

  /** Returns the TTL that a voter grants for a request (V8). */
  public static Duration ttl(Optional<Duration> requested, DatabaseState state, Duration maximum) {
    return requested.or(() -> state.profile().flatMap(_ -> state.unnamedTtl())).orElse(maximum);
  }

  /** Returns whether the token is granted to exactly this session and is not revoked (V2). */
  public static boolean names(Phase phase, Token token, Session session) {
    return phase.leasable().equals(Optional.of(token))
        && phase.lastHolder().equals(Optional.of(session));
  }

  /**
   * Returns whether the token in the slot is recorded as fenced, which means that its machine is
   * confirmed to be off. Another token may then take the slot before it expires, which is the
   * exception in V1. The state names the fenced token only between the grant to its successor and
   * that successor's promotion.
   */
  private static boolean isFenced(LeaseSlot slot, Phase phase) {
    return phase instanceof Phase.Granted granted
        && granted.fenced().isPresent()
        && slot.occupant().equals(granted.fenced());
  }

  /**
   * Frees the slot if the release comes from its holder (V4). A later session on the holder's node
   * may also release it, because such a session starts only after every process of the earlier one
   * has been killed (H3).
   */
  public static LeaseSlot release(LeaseSlot slot, Message.Release release) {
    return switch (slot) {
      case LeaseSlot.Empty empty -> slot;
      case LeaseSlot.Unknown unknown -> slot;
      case LeaseSlot.Held held -> {
        boolean same =
            held.token().equals(release.token())
                && held.session().node().equals(release.session().node())
                && held.session().compareTo(release.session()) <= 0;
        yield same ? new LeaseSlot.Empty() : slot;
      }
    };
  }

  /** The voter's time at the request, and its maximum TTL. */
  public record Clock(MonotonicTime now, Duration ttl) {}
}
