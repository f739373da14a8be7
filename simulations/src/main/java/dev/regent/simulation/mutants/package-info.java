/**
 * Mutants are deliberate bugs that show whether the simulator would notice a broken safety rule.
 * Each is compiled into a copy of its class, and a random or a scripted simulation must then fail.
 * They need a checkout of the sources, and are not shipped in Regent's installation packages.
 */
@NullMarked
package dev.regent.simulation.mutants;

import org.jspecify.annotations.NullMarked;
