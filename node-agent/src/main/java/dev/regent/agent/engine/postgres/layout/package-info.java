/** The settings of one node's server, and where its files are. */
@NullMarked
package dev.regent.agent.engine.postgres.layout;

import org.jspecify.annotations.NullMarked;
