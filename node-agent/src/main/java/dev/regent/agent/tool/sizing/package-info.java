/** Proposes PostgreSQL settings that fit the cluster's machines. */
@NullMarked
package dev.regent.agent.tool.sizing;

import org.jspecify.annotations.NullMarked;
