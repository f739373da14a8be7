package dev.regent.agent.holder;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Round;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The holder's side of a lease (V5, V7). The lease is renewed in rounds, each of which is one
 * request to every voter.
 *
 * @param token the token that is being requested or is held, if any
 * @param validUntil when the holder must fence itself unless the lease is renewed (H2), or ZERO if
 *     the lease is not held
 * @param armedUntil the deadline that the guard has acknowledged, or ZERO if it is not armed
 * @param round the current round of requests. Only its acknowledgments count.
 * @param acks the voters that have acknowledged the current round
 * @param lately the voters that acknowledged the previous round
 * @param nextRound when the next round is sent
 * @param dead the tokens of this session that must never be requested again
 * @param delegation the state of the renewals that the guard makes by itself (G4)
 */
public record Lease(
    Optional<Token> token,
    MonotonicTime validUntil,
    MonotonicTime armedUntil,
    Round round,
    List<Voter> acks,
    List<Voter> lately,
    MonotonicTime nextRound,
    List<Token> dead,
    Delegation delegation) {

  /** Returns the state in which no lease is held or requested. */
  public static Lease none(List<Token> dead) {
    return new Lease(
        Optional.empty(),
        MonotonicTime.ZERO,
        MonotonicTime.ZERO,
        new Round(0),
        List.of(),
        List.of(),
        MonotonicTime.ZERO,
        List.copyOf(dead),
        Delegation.NONE);
  }

  /** Starts requesting the lease under this token, with the first round due immediately. */
  Lease seeking(Token wanted, MonotonicTime now) {
    return new Lease(
        Optional.of(wanted),
        MonotonicTime.ZERO,
        MonotonicTime.ZERO,
        new Round(0),
        List.of(),
        List.of(),
        now,
        dead,
        token.isEmpty() ? delegation : Delegation.NONE);
  }

  Lease sending(Round next, MonotonicTime nextRoundAt) {
    return new Lease(
        token, validUntil, armedUntil, next, List.of(), acks, nextRoundAt, dead, delegation);
  }

  /** Discards the current round, and has the next one sent immediately. */
  Lease restartingRound(MonotonicTime now) {
    return sending(new Round(0), now);
  }

  /** Makes the holder fence itself at {@code limit} at the latest, unless it is renewed. */
  Lease endingBy(MonotonicTime limit) {
    return armed(MonotonicTime.min(validUntil, limit), armedUntil);
  }

  Lease acked(Voter voter) {
    List<Voter> all = new ArrayList<>(acks);
    if (all.stream().noneMatch(voter::isSame)) {
      all.add(voter);
    }
    return new Lease(
        token,
        validUntil,
        armedUntil,
        round,
        List.copyOf(all),
        lately,
        nextRound,
        dead,
        delegation);
  }

  Lease armed(MonotonicTime valid, MonotonicTime deadline) {
    return new Lease(token, valid, deadline, round, acks, lately, nextRound, dead, delegation);
  }

  Lease with(Delegation next) {
    return new Lease(token, validUntil, armedUntil, round, acks, lately, nextRound, dead, next);
  }

  /** Returns whether the lease was held, and has not been renewed in time (H2). */
  boolean hasRunOut(MonotonicTime now) {
    return !validUntil.equals(MonotonicTime.ZERO) && now.isAtLeast(validUntil);
  }

  /** Marks a token as dead, because its right to write has been interrupted (V7). */
  Lease killing(Token ended) {
    List<Token> all = new ArrayList<>(dead);
    if (!all.contains(ended)) {
      all.add(ended);
    }
    return none(all);
  }

  /** Returns the voters that had two-way contact with this node in the last two rounds (R7). */
  List<NodeId> answered() {
    SortedSet<NodeId> nodes = new TreeSet<>();
    acks.forEach(voter -> nodes.add(voter.node()));
    lately.forEach(voter -> nodes.add(voter.node()));
    return List.copyOf(nodes);
  }

  boolean isDead(Token asked) {
    for (Token ended : dead) {
      if (ended.equals(asked) || ended.isAbove(asked)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the server may be writable now: the lease is held and the guard is armed. */
  public boolean isLive(MonotonicTime now) {
    return token.isPresent() && now.isBefore(validUntil) && now.isBefore(armedUntil);
  }

  public boolean isLive(Token asked, MonotonicTime now) {
    return token.equals(Optional.of(asked)) && isLive(now);
  }

  /** Returns the newest dead token, which the agent reports to the leader. */
  public Optional<Token> newestDead() {
    return dead.stream().max(Token::compareTo);
  }
}
