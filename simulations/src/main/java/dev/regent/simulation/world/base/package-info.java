/**
 * The building blocks of the simulated world: virtual time, random numbers, process lifetimes,
 * volumes and the network.
 */
@NullMarked
package dev.regent.simulation.world.base;

import org.jspecify.annotations.NullMarked;
