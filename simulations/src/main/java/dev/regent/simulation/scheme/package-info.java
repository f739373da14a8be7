/**
 * Small models of the other high-availability deployments that docs/simulator.md describes. They
 * run the same scenarios as Regent, for comparison, with each deployment's usual settings unless a
 * scenario overrides them.
 */
@NullMarked
package dev.regent.simulation.scheme;

import org.jspecify.annotations.NullMarked;
