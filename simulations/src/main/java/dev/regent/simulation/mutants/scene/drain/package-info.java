/** Scenes in which nodes and zones are drained, and in which work stays in its zone (Z5, Z6). */
@NullMarked
package dev.regent.simulation.mutants.scene.drain;

import org.jspecify.annotations.NullMarked;
