/**
 * The agent's decisions: holding the lease, fencing its own node, obeying Instructions in revision
 * order, and choosing the next operation on PostgreSQL. This package is pure. It implements the
 * rules V5, V7, H1 to H6 and L5 of docs/internals/safety.md. Its entry point is {@code Agent}.
 */
@NullMarked
package dev.regent.agent.holder;

import org.jspecify.annotations.NullMarked;
