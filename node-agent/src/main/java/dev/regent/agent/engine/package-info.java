/**
 * The interface between the agent's decisions and a database server. The subpackages {@code
 * postgres} and {@code opengauss} implement it; see docs/internals/engines.md.
 */
@NullMarked
package dev.regent.agent.engine;

import org.jspecify.annotations.NullMarked;
