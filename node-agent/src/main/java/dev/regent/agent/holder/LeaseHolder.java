package dev.regent.agent.holder;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Round;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.VoterSet;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Requests the lease, counts acknowledgments, arms the guard with each new deadline, and fences in
 * time (V5, V7, H2). The lease is requested and renewed in rounds, each of which is one request to
 * every voter.
 */
final class LeaseHolder {
  private LeaseHolder() {}

  /**
   * Renews the lease at once if the wall clock has jumped against the boot clock by more than
   * {@link LeaseTimings#fenceBudget}, the time reserved for fencing (V5). The node fences itself
   * unless that renewal succeeds within the same time. The jump may be a step by a time daemon, or
   * a freeze of the machine that the boot clock missed and during which the lease may have expired.
   */
  static void checkClocks(AgentTurn turn, Instant wall) {
    Duration offset =
        Duration.ofSeconds(wall.getEpochSecond(), wall.getNano()).minusNanos(turn.now().nanos());
    Duration known = turn.clock();
    if (offset.equals(known)) {
      return;
    }
    turn.setClockOffset(offset);
    boolean jumped =
        !known.isZero()
            && offset.minus(known).abs().compareTo(turn.setup().lease().fenceBudget()) > 0;
    if (jumped && turn.lease().token().isPresent()) {
      turn.warn(
          "the wall clock jumped by %s against the boot clock, so the lease is confirmed now"
              .formatted(DurationFormat.of(offset.minus(known).abs())));
      MonotonicTime limit = turn.now().plus(turn.setup().lease().fenceBudget());
      turn.become(turn.lease().restartingRound(turn.now()).endingBy(limit));
      turn.become(turn.lease().with(turn.lease().delegation().afterJump(turn.now())));
    }
  }

  /**
   * Fences if the lease has run out, and sends the next round if it is due. It runs after every
   * input.
   */
  static void act(AgentTurn turn) {
    wantedToken(turn).ifPresentOrElse(token -> seek(turn, token), () -> letGo(turn));
    Lease lease = turn.lease();
    if (DelegationRules.awaitsGuard(turn)) {
      if (lease.delegation().askedAt().isBefore(lease.validUntil())) {
        DelegationRules.ask(turn);
      }
    } else if (lease.hasRunOut(turn.now())) {
      lose(turn, "no majority renewed the lease in time");
    } else if (lease.token().isPresent() && isPastItsTime(turn)) {
      lose(turn, "PostgreSQL has not been writable for too long under this lease");
    } else if (lease.token().isPresent() && turn.now().isAtLeast(lease.nextRound())) {
      sendRound(turn, lease.token().get());
    }
    DelegationRules.delegate(turn);
  }

  /** Returns the token to request. Only a committed Instruction can name one (H1). */
  private static Optional<Token> wantedToken(AgentTurn turn) {
    Optional<Token> named =
        turn.desired()
            .flatMap(desired ->
                switch (desired) {
                  case Desired.Holding holding -> Optional.of(holding.token());
                  case Desired.Resume resume -> Optional.of(resume.token());
                  case Desired.Observe observe -> Optional.empty();
                  case Desired.Bootstrap bootstrap -> Optional.empty();
                  case Desired.Yield yield -> Optional.empty();
                  case Desired.Stand stand -> Optional.empty();
                  case Desired.Follow follow -> Optional.empty();
                  case Desired.Pause pause -> Optional.empty();
                  case Desired.Retire retire -> Optional.empty();
                  case Desired.Rest rest -> Optional.empty();
                });
    return named.filter(token -> !turn.lease().isDead(token));
  }

  private static void seek(AgentTurn turn, Token token) {
    if (!turn.lease().token().equals(Optional.of(token))) {
      turn.become(turn.lease().seeking(token, turn.now()));
    }
  }

  /** Stops renewing, because the Instruction no longer names the token. */
  private static void letGo(AgentTurn turn) {
    turn.lease().token().ifPresent(token -> turn.become(Lease.none(turn.lease().dead())));
  }

  /**
   * Returns whether the server has been unwritable for too long to keep renewing (R5). For a server
   * that is to be promoted, only the time without progress in recovery counts. Giving up on a
   * recovery that is advancing would gain nothing, because the recovery would have to start again.
   */
  private static boolean isPastItsTime(AgentTurn turn) {
    Facts facts = turn.facts();
    RoleTimings timings = turn.setup().database().timings();
    Duration suspectTime = turn.setup().lease().patience();
    Duration over =
        switch (turn.desired().orElse(new Desired.Observe())) {
          case Desired.Lead lead ->
              facts.withoutProgress(turn.now()).minus(timings.restartDeadline());
          case Desired.Serve serve ->
              facts.notWritable(turn.now()).minus(suspectTime.multipliedBy(2));
          case Desired.HandOff handOff ->
              facts.notWritable(turn.now()).minus(timings.switchoverStopTimeout().multipliedBy(3));
          case Desired.Resume resume -> Duration.ZERO;
          case Desired.Observe observe -> Duration.ZERO;
          case Desired.Bootstrap bootstrap -> Duration.ZERO;
          case Desired.Yield yield -> Duration.ZERO;
          case Desired.Stand stand -> Duration.ZERO;
          case Desired.Follow follow -> Duration.ZERO;
          case Desired.Pause pause -> Duration.ZERO;
          case Desired.Retire retire -> Duration.ZERO;
          case Desired.Rest rest -> Duration.ZERO;
        };
    return over.isPositive();
  }

  private static void sendRound(AgentTurn turn, Token token) {
    if (!turn.order().orElseThrow().voters().isMajority(turn.lease().acks())) {
      DelegationRules.ask(turn);
    }
    Round round = new Round(turn.now().nanos());
    turn.become(turn.lease().sending(round, turn.now().plus(turn.setup().lease().renewInterval())));
    turn.sendVoters(new Message.LeaseRequest(token, turn.session(), round, terms(turn)));
    if (turn.lease().isLive(turn.now())) {
      // Reports and renewals have the same interval, so sending them together lets them share
      // packets.
      turn.reportSoon();
    }
  }

  /**
   * Returns the TTL that this node requests, and the revision at which the timing profile with that
   * TTL was set. The result is empty until an operator has set a profile (V8).
   */
  static Optional<Message.LeaseTerms> terms(AgentTurn turn) {
    return turn.order()
        .flatMap(Instruction::profile)
        .map(profile -> new Message.LeaseTerms(turn.setup().lease().ttl(), profile.since()));
  }

  /**
   * Counts a voter's acknowledgment toward a majority of the newest voter set that this agent
   * knows. It is ignored unless it matches the current round, token and session (V5), and the
   * requested TTL (V8).
   */
  static void acked(AgentTurn turn, Message.LeaseAck ack) {
    Lease lease = turn.lease();
    Optional<Duration> requested = terms(turn).map(Message.LeaseTerms::ttl);
    boolean current =
        lease.token().equals(Optional.of(ack.token()))
            && ack.session().equals(turn.session())
            && ack.round().equals(lease.round())
            && ack.ttl().equals(requested)
            && !lease.isDead(ack.token());
    Optional<VoterSet> voters = turn.order().map(order -> order.voters());
    if (!current || voters.isEmpty()) {
      return;
    }
    // Ignore voters that know a newer voter set (L7). Suppose that the voters are a, b and w, that
    // a and w commit the replacement of b by c, and that a's agent does not hear of it. Then a and
    // b would still count as a majority here, while w and c, a majority of the new set, could grant
    // the lease to another node.
    if (ack.votersSince().isAbove(voters.get().since())) {
      return;
    }
    boolean before = voters.get().isMajority(lease.acks());
    Lease counted = lease.acked(ack.voter());
    turn.become(counted);
    LeaseTimings timings = turn.setup().lease();
    Duration ttl = requested.or(() -> turn.order().flatMap(Instruction::ttl)).orElse(timings.ttl());
    DelegationRules.permitted(turn, ack, timings.guardAfter(ttl));
    if (!before && voters.get().isMajority(counted.acks())) {
      MonotonicTime sentAt = new MonotonicTime(ack.round().bootTimeNanos());
      turn.effect(new AgentEffect.Arm(ack.token(), sentAt.plus(timings.guardAfter(ttl))));
    }
  }

  /** Completes a renewal, which counts only once the guard has acknowledged the deadline (H3). */
  static void armed(AgentTurn turn, AgentInput.Armed armed) {
    Lease lease = turn.lease();
    if (!lease.token().equals(Optional.of(armed.token())) || lease.isDead(armed.token())) {
      return;
    }
    if (!armed.accepted()) {
      lose(
          turn,
          "the guard refused to be armed, because it has fenced this node or knows a newer token");
      return;
    }

    boolean cutShort = lease.validUntil().plus(fenceLead(turn)).isBefore(lease.armedUntil());
    if (cutShort
        && turn.order().filter(order -> order.voters().isMajority(lease.acks())).isEmpty()) {
      // A jump of the wall clock has shortened the lease (see checkClocks), and no majority has
      // acknowledged the current round yet. The guard's answer is therefore taken to be for
      // requests that were sent before the jump, which do not prove that the lease is still held.
      return;
    }
    hold(turn, armed.token(), armed.deadline());
  }

  /** Returns how long before the guard's deadline the daemon fences (H2). */
  private static Duration fenceLead(AgentTurn turn) {
    return turn.setup().lease().guardAfter().minus(turn.setup().lease().fenceAfter());
  }

  /** Holds the lease, now that the guard is known to be armed until {@code deadline}. */
  static void hold(AgentTurn turn, Token token, MonotonicTime deadline) {
    boolean first = turn.lease().validUntil().equals(MonotonicTime.ZERO);
    turn.become(turn.lease().armed(deadline.minus(fenceLead(turn)), deadline));
    if (turn.paused()) {
      // The guard has durably ended its pause before it accepted this deadline (H6).
      turn.pausing(false);
    }
    refreshVip(turn);
    if (first) {
      turn.note("lease held token=" + token);
      turn.reached(Milestone.LEASED, token);
      turn.reportProgress();
    }
  }

  private static void refreshVip(AgentTurn turn) {
    if (VipRules.isHeld(turn)) {
      VipRules.hold(turn);
    }
  }

  static void refused(AgentTurn turn, NodeId from, Message.LeaseRefused refused) {
    boolean current =
        refused.session().equals(turn.session()) && refused.round().equals(turn.lease().round());
    if (current && turn.lease().validUntil().equals(MonotonicTime.ZERO)) {
      turn.note(
          "lease not given yet token=%s voter=%s reason=%s"
              .formatted(refused.token(), from, refused.reason()));
    }
  }

  /**
   * Gives up the lease (H2, V7). The token is first marked dead in the guard, and then the node is
   * fenced. A server in recovery that was never told to promote is not killed, because it cannot
   * write (V4). It keeps replaying WAL.
   */
  static void lose(AgentTurn turn, String why) {
    Token token = turn.lease().token().orElseThrow();
    turn.warn("fence token=%s: %s".formatted(token, why));
    turn.become(turn.lease().killing(token));
    turn.become(AgentState.VipSeat.AWAY);
    turn.effect(new AgentEffect.MarkDead(token));
    boolean replays = turn.status() == PostgresStatus.STANDBY && !turn.work().promoting();
    if (!replays) {
      fence(turn);
    }
    turn.reportSoon();
  }

  /** Removes the VIP and then kills every PostgreSQL process. */
  static void fence(AgentTurn turn) {
    turn.become(AgentState.VipSeat.AWAY);
    AgentState.Work work = turn.work();
    work.running().ifPresent(running -> turn.effect(new AgentEffect.Cancel(running.number())));
    turn.become(work.fencing(true));
    turn.effect(new AgentEffect.Fence());
  }

  static void fenced(AgentTurn turn, AgentInput.Fenced fenced) {
    turn.become(turn.work().fencing(false));
    if (!fenced.confirmed()) {
      turn.warn("the kill could not be confirmed, and is retried");
      if (turn.status() != PostgresStatus.STOPPED) {
        fence(turn);
      }
    }
    turn.effect(new AgentEffect.Look());
  }

  /** Marks the token as dead after the guard has killed the server (V7). */
  static void guardFired(AgentTurn turn) {
    turn.lease()
        .token()
        .ifPresent(token -> {
          turn.warn("the guard fired token=" + token);
          turn.become(turn.lease().killing(token));
          turn.become(AgentState.VipSeat.AWAY);
        });
    turn.effect(new AgentEffect.Look());
    turn.reportSoon();
  }
}
