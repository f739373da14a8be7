/**
 * The command line.
 *
 * <p>It must start quickly, because an operator is waiting. It therefore uses a plain HTTP client
 * and a streaming JSON parser, and loads Akka only to run a node.
 */
@NullMarked
package dev.regent.agent.cli;

import org.jspecify.annotations.NullMarked;
