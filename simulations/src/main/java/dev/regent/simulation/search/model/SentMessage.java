package dev.regent.simulation.search.model;

import dev.regent.controller.voter.VoterInput;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import java.util.Optional;

/**
 * A message that was sent. It stays in the state and may be delivered at any later time, any number
 * of times, or never. This models loss, duplication, delay and reordering.
 */
public record SentMessage(NodeId from, NodeId to, Message message) {
  public VoterInput asInput() {
    return new VoterInput.Received(
        new Envelope(Participants.database(), Optional.empty(), from, to, message));
  }

  @Override
  public String toString() {
    return from + " -> " + to + " " + TraceFormat.of(message);
  }
}
