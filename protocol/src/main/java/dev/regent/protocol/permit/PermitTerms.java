package dev.regent.protocol.permit;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;

/**
 * The conditions under which a voter allows its keeper to extend a lease grant with a {@link
 * Permit}.
 *
 * @param ttl how long the lease grant lasts from each extension
 * @param votersSince the revision that identifies the voter set at the time when the permit was
 *     issued (L7)
 * @param voter the incarnation of the voter that issued the permit (L6)
 */
public record PermitTerms(
    PermitKey key, Token token, Duration ttl, Revision votersSince, Incarnation voter) {}
