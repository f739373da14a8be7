package dev.regent.agent.service.health.core;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The test logins that have failed in a row. Any lasting failure is reported (Q12), but only a
 * fault that is specific to this server may lead to a switchover (Q10). Such a fault counts as
 * proven once {@link #FAILURES_THAT_PROVE} failures in a row have pointed to it.
 *
 * @param since when the first of these logins began
 * @param proofs how many of the latest failures in a row pointed to a fault of this server
 * @param hasOthers whether any failure did not point to such a fault
 */
public record LoginFailures(Optional<MonotonicTime> since, int proofs, boolean hasOthers) {
  public static final LoginFailures NONE = new LoginFailures(Optional.empty(), 0, false);

  private static final int FAILURES_THAT_PROVE = 3;
  private static final Duration TOLERATED = Duration.ofSeconds(4);

  /**
   * The SQLSTATEs that do not prove a fault of this server. Timeouts, lock waits and a lack of
   * memory, processes or connections may be caused by the load, which would move to the new
   * primary. The errors of a server that is starting or stopping are included too.
   */
  private static final Pattern NO_PROOF = Pattern.compile("(08|25|40|57).*|53[234]00|55P03");

  /** Returns the state after another login has failed with this SQLSTATE. */
  public LoginFailures after(String state, MonotonicTime began) {
    boolean isOther = NO_PROOF.matcher(state).matches();
    return new LoginFailures(
        since.or(() -> Optional.of(began)),
        isOther ? 0 : Math.min(proofs + 1, FAILURES_THAT_PROVE),
        hasOthers || isOther);
  }

  public boolean proveFault() {
    return proofs >= FAILURES_THAT_PROVE;
  }

  public Duration duration(MonotonicTime now) {
    return since.map(now::since).orElse(Duration.ZERO);
  }

  /**
   * Returns whether logins have been failing for too long without proving a fault of this server.
   * The result is false while every failure has pointed to such a fault, because it will then soon
   * be proven, and has a warning of its own.
   */
  public boolean areLasting(MonotonicTime now) {
    return hasOthers && !proveFault() && duration(now).compareTo(TOLERATED) >= 0;
  }
}
