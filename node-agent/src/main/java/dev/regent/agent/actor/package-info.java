/**
 * The actor that connects the agent's decisions to the clock, the guard, the network and the {@link
 * dev.regent.agent.engine.Engine}, which manages the PostgreSQL server.
 */
@NullMarked
package dev.regent.agent.actor;

import org.jspecify.annotations.NullMarked;
