/**
 * Mutants are deliberate bugs that show whether the simulator would notice a broken safety rule.
 * Each is compiled into a copy of its class, and a seed or a scripted scene must then fail. They
 * work only in a checkout and are not part of the package.
 */
@NullMarked
package dev.regent.simulation.mutants;

import org.jspecify.annotations.NullMarked;
