/** Checks that a joining machine has everything that the cluster uses. */
@NullMarked
package dev.regent.agent.setup.fitness;

import org.jspecify.annotations.NullMarked;
