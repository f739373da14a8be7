/** Compares two releases of Regent with Patroni and with plain PostgreSQL. */
@NullMarked
package dev.regent.simulation.bench.speed;

import org.jspecify.annotations.NullMarked;
