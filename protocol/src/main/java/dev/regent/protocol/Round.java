package dev.regent.protocol;

/**
 * Identifies one round of lease requests, that is, the requests that a node sends to all voters at
 * once. The identifier is the CLOCK_BOOTTIME at which they were sent (V5). That clock keeps running
 * when the daemon restarts, so an identifier never repeats within a session.
 */
public record Round(long bootTimeNanos) {}
