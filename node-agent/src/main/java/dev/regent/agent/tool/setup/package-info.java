/**
 * Creates a secured cluster. The first machine waits for the others, and each of them authenticates
 * with a join token. Either all machines receive their configuration, or none does.
 */
@NullMarked
package dev.regent.agent.tool.setup;

import org.jspecify.annotations.NullMarked;
