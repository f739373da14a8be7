package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;

/** The right to be writable under a token until a deadline, as fed by the daemon (H3). */
public record Armed(Token token, MonotonicTime deadline) {}
