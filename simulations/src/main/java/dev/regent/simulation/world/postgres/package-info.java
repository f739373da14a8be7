/** A model of PostgreSQL in virtual time, and of the jobs that Regent's engine runs on it. */
@NullMarked
package dev.regent.simulation.world.postgres;

import org.jspecify.annotations.NullMarked;
