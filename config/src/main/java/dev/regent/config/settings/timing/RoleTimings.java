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
 * @param switchoverStopTimeout how long the clean shutdown in a switchover may take before it is
 *     aborted or made immediate (R3). It ends before the stopping primary's lease would.
 * @param standbyGrace how long a lost standby may stall writes before the ledger stops requiring a
 *     synchronous standby
 * @param restartDeadline how long the primary's node keeps renewing the lease while the recovery
 *     before a promotion makes no progress (R5). A crashed primary is restarted in place, and not
 *     replaced, if every eligible standby would need longer than this to replay its WAL. A restore
 *     is abandoned if the restored server has not started within this time after the old primary
 *     was revoked.
 * @param restartFirst how long a restart in place is preferred to a failover if PostgreSQL has died
 *     while its daemon lives (R5). With zero, an eligible standby takes over immediately.
 * @param candidateWait how long the leader waits for the remaining candidates once enough have
 *     answered (S2), because they may be further ahead or preferred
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
