package dev.regent.agent.guard.core;

/** Identifies a request that is waiting for an answer, by its connection and its number. */
public record Asker(long connection, long request) {}
