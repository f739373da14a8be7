/**
 * Measures one real witness that serves many database clusters. Their data nodes are simulated in a
 * separate process that uses the real protocol.
 */
@NullMarked
package dev.regent.simulation.bench.fleet;

import org.jspecify.annotations.NullMarked;
