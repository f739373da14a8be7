/**
 * Scenes for the rule that decides when a pooler closes its port, so that clients go to another
 * pooler (E4).
 */
@NullMarked
package dev.regent.simulation.mutants.scene.pooler;

import org.jspecify.annotations.NullMarked;
