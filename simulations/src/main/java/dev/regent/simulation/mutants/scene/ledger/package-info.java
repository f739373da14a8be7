/** Scenes for the mutants of the replicated ledger. */
@NullMarked
package dev.regent.simulation.mutants.scene.ledger;

import org.jspecify.annotations.NullMarked;
