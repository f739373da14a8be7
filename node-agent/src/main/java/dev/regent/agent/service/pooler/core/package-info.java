/**
 * Decides when a port of the pooler keeps its clients waiting and when it closes (E4). The code has
 * no side effects.
 */
@NullMarked
package dev.regent.agent.service.pooler.core;

import org.jspecify.annotations.NullMarked;
