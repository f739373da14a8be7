/**
 * Scenes for the security rules: the names in certificates (E5), forged orders and senders (W3,
 * W4), and the exclusion of a node (K6).
 */
@NullMarked
package dev.regent.simulation.mutants.scene.trust;

import org.jspecify.annotations.NullMarked;
