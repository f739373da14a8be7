/** Scenes in which an operator needs a command while the cluster is not redundant (I14). */
@NullMarked
package dev.regent.simulation.mutants.scene.advice;

import org.jspecify.annotations.NullMarked;
