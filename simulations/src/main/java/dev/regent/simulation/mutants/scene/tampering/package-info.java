/** Scenes in which a volume, a server or the archive is changed without Regent (A1 to A3). */
@NullMarked
package dev.regent.simulation.mutants.scene.tampering;

import org.jspecify.annotations.NullMarked;
