package dev.regent.agent.engine.witness.store;

import java.time.Duration;

/**
 * The answer of a {@link WalStore} to a flush: the store's size, its remaining room, and how long
 * its disk took.
 */
public record Receipt(long bytes, long roomBytes, Duration flushTime) {}
