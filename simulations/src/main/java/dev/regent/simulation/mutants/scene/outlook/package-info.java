/** Scenes in which a wrong status would say that a zone may fail (Z4). */
@NullMarked
package dev.regent.simulation.mutants.scene.outlook;

import org.jspecify.annotations.NullMarked;
