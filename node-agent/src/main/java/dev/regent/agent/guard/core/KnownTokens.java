package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The tokens that a guard knows.
 *
 * <p><b>Invariants.</b> (1) A dead token never becomes live again (V7). (2) Any token below the
 * highest one ever armed is effectively dead, so {@code dead} does not list it. (3) A token that is
 * both armed and dead is <i>condemned</i>. Nothing more is done under it, and the guard still kills
 * the server at its deadline unless it has been proven by then that nothing is writable.
 *
 * @param armed the token that was armed last. It is cleared at its deadline, by a pause, or once it
 *     is condemned and nothing is writable.
 * @param highest the highest token that was ever armed
 * @param fired whether the guard killed the server at the deadline of the last armed token
 */
public record KnownTokens(
    Optional<Armed> armed, Optional<Token> highest, List<Token> dead, boolean fired) {
  /** The state of a guard that has never been armed. */
  public static final KnownTokens NONE =
      new KnownTokens(Optional.empty(), Optional.empty(), List.of(), false);

  public KnownTokens {
    dead = List.copyOf(dead);
  }

  /** Returns whether an action is allowed under {@code token} at this moment (H3). */
  public boolean isLive(Token token, MonotonicTime now) {
    return !isDead(token)
        && armed.filter(it -> it.token().equals(token) && now.isBefore(it.deadline())).isPresent();
  }

  /** Returns whether the armed token has been marked dead before its deadline. */
  boolean isCondemned() {
    return armed.filter(it -> isDead(it.token())).isPresent();
  }

  boolean isExpired(MonotonicTime now) {
    return armed.filter(it -> now.isAtLeast(it.deadline())).isPresent();
  }

  /** Returns why {@code offered} cannot be armed, or nothing if it can. */
  Optional<String> objection(Armed offered, MonotonicTime now) {
    Token token = offered.token();
    if (isDead(token)) {
      return Optional.of("token " + token + " is dead");
    }
    if (highest.filter(it -> it.isAbove(token)).isPresent()) {
      return Optional.of("token " + token + " is lower than " + highest.get() + ", armed before");
    }
    return now.isBefore(offered.deadline())
        ? Optional.empty()
        : Optional.of("the deadline of token " + token + " has passed");
  }

  /** Arms a token that {@link #objection} accepted. Of two deadlines for it, the later one wins. */
  KnownTokens arm(Armed offered) {
    Armed later =
        armed
            .filter(it -> it.token().equals(offered.token()))
            .filter(it -> offered.deadline().isBefore(it.deadline()))
            .orElse(offered);
    return new KnownTokens(
        Optional.of(later), Optional.of(later.token()), listable(dead, later.token()), false);
  }

  KnownTokens markDead(Token token) {
    if (isDead(token) || highest.filter(it -> it.isAbove(token)).isPresent()) {
      return this;
    }
    List<Token> more = new ArrayList<>(dead);
    more.add(token);
    return new KnownTokens(armed, highest, more, fired);
  }

  /** Disarms the guard, and marks the armed token as dead. */
  KnownTokens disarm(boolean byFiring) {
    KnownTokens marked = armed.map(it -> markDead(it.token())).orElse(this);
    return new KnownTokens(Optional.empty(), highest, marked.dead, byFiring);
  }

  private boolean isDead(Token token) {
    return dead.contains(token);
  }

  private static List<Token> listable(List<Token> dead, Token highest) {
    return dead.stream().filter(token -> !highest.isAbove(token)).toList();
  }
}
