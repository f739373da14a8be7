/** The rules that the engine and its model in the simulator share. */
@NullMarked
package dev.regent.agent.engine.core;

import org.jspecify.annotations.NullMarked;
