package dev.regent.simulation.search.lease;

import dev.regent.simulation.search.model.SentMessage;

/** What can happen to a data node. */
sealed interface NodeAction {
  /** A message arrives at its agent. */
  record Hear(SentMessage post) implements NodeAction {}

  /** Its agent looks at the clock: fences in time, sends the next round. */
  record Wake() implements NodeAction {}

  /** Its agent looks at PostgreSQL. */
  record Look() implements NodeAction {}

  /** The job under way is carried out, some time after it was decided (trace 7). */
  record Work() implements NodeAction {}

  /** The fence under way is carried out. */
  record Fence() implements NodeAction {}

  /** Its guard looks at the clock. */
  record Tick() implements NodeAction {}

  /** Its daemon dies; the next one takes the session over from the guard (H3). */
  record Restart() implements NodeAction {}

  /** Its machine dies, guard and PostgreSQL with it, and comes back with a new session. */
  record Reboot() implements NodeAction {}
}
