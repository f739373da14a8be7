package dev.regent.protocol;

/**
 * Identifies one round of lease requests by the CLOCK_BOOTTIME at which it was sent (V5). That
 * clock keeps running when the daemon restarts, so a round never repeats within a session.
 */
public record Round(long bootTimeNanos) {}
