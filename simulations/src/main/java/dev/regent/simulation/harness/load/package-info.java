/** Background workloads that run while a fault is injected. */
@NullMarked
package dev.regent.simulation.harness.load;

import org.jspecify.annotations.NullMarked;
