/**
 * Scenes that catch a status which wrongly says that the cluster would survive the loss of a zone
 * (Z4).
 */
@NullMarked
package dev.regent.simulation.mutants.scene.outlook;

import org.jspecify.annotations.NullMarked;
