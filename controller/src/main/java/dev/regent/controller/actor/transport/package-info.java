/** Carrying messages between nodes, and the sockets that they use. */
@NullMarked
package dev.regent.controller.actor.transport;

import org.jspecify.annotations.NullMarked;
