/** The steps and random faults of single features, which need only a world. */
@NullMarked
package dev.regent.simulation.steps;

import org.jspecify.annotations.NullMarked;
