package dev.regent.agent.engine.witness.store;

import java.time.Duration;

/** The store's answer to a flush: its size, its remaining room, and how long its disk took. */
public record Receipt(long bytes, long roomBytes, Duration flushTime) {}
