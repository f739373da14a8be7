/** Decides when a port of the pooler holds its clients and when it closes (E4). It is pure. */
@NullMarked
package dev.regent.agent.service.pooler.core;

import org.jspecify.annotations.NullMarked;
