package dev.regent.controller.actor.transport;

import dev.regent.protocol.message.Envelope;

/**
 * Delivers an envelope to the voter or agent that it names, on this node or another.
 *
 * <p>Sending never blocks and never fails. An envelope may be lost, delayed, duplicated or
 * reordered, and the sender is not told.
 */
@FunctionalInterface
public interface Router {
  void send(Envelope envelope);
}
