/**
 * Creates a secured cluster. The first machine waits for the others, and each of them authenticates
 * with a join token. If any machine cannot be prepared, all of them remove their files. The package
 * also invites machines into a running cluster, and secures an unsecured cluster.
 */
@NullMarked
package dev.regent.agent.tool.setup;

import org.jspecify.annotations.NullMarked;
