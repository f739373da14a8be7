/**
 * A model of PostgreSQL in virtual time, and of the jobs that Regent's agent runs on it, such as a
 * promotion or a rewind.
 */
@NullMarked
package dev.regent.simulation.world.postgres;

import org.jspecify.annotations.NullMarked;
