package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;

/**
 * The right to be writable under a token until a deadline. A renewal by the daemon or by the guard
 * itself sets the deadline (H3, G4).
 */
public record Armed(Token token, MonotonicTime deadline) {}
