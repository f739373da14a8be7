/**
 * Clients that write rows at a steady rate, and the measurements derived from their commits:
 * outage, lost rows and the time for which two nodes were writable.
 */
@NullMarked
package dev.regent.simulation.harness.probes;

import org.jspecify.annotations.NullMarked;
