package dev.regent.protocol.permit;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;

/**
 * The terms on which a voter allows its keeper to extend a lease grant under a {@link Permit}.
 *
 * @param ttl how long the lease slot lasts from each extension
 * @param votersSince the voter set in which the permit was issued (L7)
 * @param voter the incarnation that issued the permit (L6)
 */
public record PermitTerms(
    PermitKey key, Token token, Duration ttl, Revision votersSince, Incarnation voter) {}
