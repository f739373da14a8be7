/**
 * The daemon's client for the guard, which finds or starts the guard and sends it commands (H3).
 */
@NullMarked
package dev.regent.agent.guard.client;

import org.jspecify.annotations.NullMarked;
