/**
 * Measures the memory, CPU, network traffic and disk syncs of a cluster, at rest and during a
 * failover.
 */
@NullMarked
package dev.regent.simulation.bench.cost;

import org.jspecify.annotations.NullMarked;
