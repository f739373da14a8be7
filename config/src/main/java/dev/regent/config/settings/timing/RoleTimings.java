package dev.regent.config.settings.timing;

import dev.regent.config.settings.ClusterRules;
import dev.regent.protocol.Invariants;
import java.time.Duration;

/**
 * The timings of one database's role changes (R3, R5, S1, S2).
 *
 * <p>Each is positive, except that {@code restartFirst} may be zero. {@link ClusterRules} checks
 * them against the lease.
 *
 * @param switchoverStopTimeout how long the clean shutdown in a switchover may take before the
 *     switchover is aborted or the shutdown is made immediate (R3). This time must run out before
 *     the lease of the stopping primary does.
 * @param standbyGrace in the mode {@code availability}, how long a lost standby may stall writes
 *     before the ledger stops requiring a synchronous standby
 * @param restartDeadline how long the primary's node keeps renewing the lease while the recovery
 *     before a promotion makes no progress (R5). It also has two other uses. A crashed primary is
 *     restarted in place, and not replaced, if every eligible standby would need longer than this
 *     to replay its WAL. The restore of a backup is abandoned if the restored server has not
 *     started within this time after the old primary was revoked.
 * @param restartFirst how long a restart in place is preferred to a failover if PostgreSQL has died
 *     while its daemon lives (R5). With zero, an eligible standby takes over immediately.
 * @param candidateWait how long the leader waits for the remaining candidates for promotion once
 *     enough have reported their WAL positions for a safe failover (S2). The remaining ones may be
 *     further ahead or preferred.
 */
public record RoleTimings(
    Duration switchoverStopTimeout,
    Duration standbyGrace,
    Duration restartDeadline,
    Duration restartFirst,
    Duration candidateWait) {
  public RoleTimings {
    Invariants.require(switchoverStopTimeout.isPositive(), "switchover stop timeout > 0");
    Invariants.require(standbyGrace.isPositive(), "standby grace > 0");
    Invariants.require(restartDeadline.isPositive(), "restart deadline > 0");
    Invariants.require(!restartFirst.isNegative(), "restart first >= 0");
    Invariants.require(candidateWait.isPositive(), "candidate wait > 0");
  }
}
