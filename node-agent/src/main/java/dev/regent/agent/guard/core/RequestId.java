package dev.regent.agent.guard.core;

/** Identifies a request that is waiting for an answer, by its connection and its number. */
public record RequestId(long connection, long request) {
  /** Stands for the guard itself. No connection has this number, so the answer is dropped. */
  static final RequestId OWN = new RequestId(0, 0);
}
