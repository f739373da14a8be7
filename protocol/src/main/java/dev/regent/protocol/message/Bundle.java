package dev.regent.protocol.message;

import java.util.List;
import java.util.Optional;

/**
 * Messages, each in its envelope, that are sent to one node together, in their original order.
 *
 * @param proof the proof of the sender's identity; absent in an unsecured cluster, and if the
 *     sender runs release 0.4.0 or older
 */
public record Bundle(List<Envelope> envelopes, Optional<SenderProof> proof) {
  public Bundle(List<Envelope> envelopes) {
    this(envelopes, Optional.empty());
  }

  public Bundle {
    envelopes = List.copyOf(envelopes);
  }
}
