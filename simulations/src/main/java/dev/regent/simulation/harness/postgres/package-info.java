/** Finds PostgreSQL's binaries, connects to its servers and queries their replication state. */
@NullMarked
package dev.regent.simulation.harness.postgres;

import org.jspecify.annotations.NullMarked;
