package dev.regent.simulation.actors;

import dev.regent.controller.serialization.WireFormat;
import dev.regent.protocol.message.Envelope;

/** Serializes and deserializes an envelope, as happens between two daemons. */
final class OnTheWire {
  private OnTheWire() {}

  static Envelope carried(Envelope envelope) {
    byte[] bytes = WireFormat.encode(envelope);
    return (Envelope) WireFormat.decode(bytes, WireFormat.manifest(envelope));
  }
}
