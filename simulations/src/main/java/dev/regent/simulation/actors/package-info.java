/**
 * Runs the daemon's real actors in virtual time, with their mailboxes, timers, journal and
 * recovery, on the simulator's network, guards and servers.
 *
 * <p>Every action of an actor is an event in the simulator's queue, and events run one at a time,
 * so a seed always produces the same run.
 */
@NullMarked
package dev.regent.simulation.actors;

import org.jspecify.annotations.NullMarked;
