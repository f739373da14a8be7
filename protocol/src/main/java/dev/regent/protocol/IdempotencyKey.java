package dev.regent.protocol;

/**
 * Identifies a command, so that a repetition of it is recognized. Both parts are short digests to
 * save space, because every ledger entry carries the keys of several recent commands.
 *
 * @param name the digest of the key that the client chose
 * @param request the digest of the request that came with that key
 */
public record IdempotencyKey(String name, String request) {}
