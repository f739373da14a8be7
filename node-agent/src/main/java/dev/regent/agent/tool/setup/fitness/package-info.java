/** Checks that a joining machine has everything that the cluster uses. */
@NullMarked
package dev.regent.agent.tool.setup.fitness;

import org.jspecify.annotations.NullMarked;
