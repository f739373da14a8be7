/**
 * Turns the history of a real cluster into a scenario, replays it, and compares the replay with the
 * record. Start at {@link dev.regent.simulation.incident.Incident}.
 */
@NullMarked
package dev.regent.simulation.incident;

import org.jspecify.annotations.NullMarked;
