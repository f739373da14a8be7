package dev.regent.agent.guard.core;

import dev.regent.agent.guard.core.renewal.RenewalGaps;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What a guard tells its daemon about the lease renewals that the guard makes by itself.
 *
 * @param round when the guard sent the newest renewal request that a majority of the keepers has
 *     acknowledged, or zero
 * @param selfSufficient whether the guard would keep the lease renewed if the daemon died now
 * @param unanswered the voters whose keepers have not answered for a long time. It is empty until
 *     the server admits clients.
 * @param gap the latest unusually long time between two successful renewals
 */
public record RenewalStatus(
    Armed armed,
    MonotonicTime round,
    boolean selfSufficient,
    List<NodeId> unanswered,
    Optional<RenewalGaps.Gap> gap) {}
