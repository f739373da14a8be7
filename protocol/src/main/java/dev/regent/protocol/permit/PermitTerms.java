package dev.regent.protocol.permit;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;

/**
 * What a voter has allowed its keeper to do.
 *
 * @param ttl how long the slot lasts from each extension
 * @param votersSince the voter set in which the permit was issued (L7)
 * @param voter the incarnation that issued it (L6)
 */
public record PermitTerms(
    PermitKey key, Token token, Duration ttl, Revision votersSince, Incarnation voter) {}
