/**
 * The actor that connects the agent's decisions to the clock, the guard, the engine and the
 * network.
 */
@NullMarked
package dev.regent.agent.actor;

import org.jspecify.annotations.NullMarked;
