package dev.regent.simulation.search.lease;

import dev.regent.simulation.search.model.SentMessage;

/** An event at a data node. */
sealed interface NodeAction {
  /** A message arrives at the agent. */
  record Hear(SentMessage post) implements NodeAction {}

  /** The agent checks the clock, to fence in time or to send its next lease requests. */
  record Wake() implements NodeAction {}

  /** The agent probes PostgreSQL. */
  record Look() implements NodeAction {}

  /**
   * The agent's pending job, such as a start or a promotion of PostgreSQL, is carried out some time
   * after it was decided. This covers an agent that freezes between checking its lease and
   * promoting (T7 in docs/internals/safety.md).
   */
  record Work() implements NodeAction {}

  /** The agent's pending decision to fence its server is carried out. */
  record Fence() implements NodeAction {}

  /** The guard checks the clock. */
  record Tick() implements NodeAction {}

  /** The daemon crashes, and the next one takes over the session from the guard (H3). */
  record Restart() implements NodeAction {}

  /** The machine crashes with its guard and PostgreSQL, and boots with a new session. */
  record Reboot() implements NodeAction {}
}
