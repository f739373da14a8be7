package dev.regent.agent.guard.core;

/** Identifies a request that is waiting for an answer, by its connection and its number. */
public record RequestId(long connection, long request) {}
