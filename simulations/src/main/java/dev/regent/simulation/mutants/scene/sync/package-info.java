/** Scenes for the mutants of synchronous replication. */
@NullMarked
package dev.regent.simulation.mutants.scene.sync;

import org.jspecify.annotations.NullMarked;
