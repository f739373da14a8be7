/** {@code regent drill}: faults on an installed cluster, and the client that measures them. */
@NullMarked
package dev.regent.agent.tool.drill;

import org.jspecify.annotations.NullMarked;
