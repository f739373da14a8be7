package dev.regent.protocol.message;

import java.util.List;
import java.util.Optional;

/**
 * Envelopes to one node that travel together, in the order in which they were sent.
 *
 * @param proof absent in an open cluster, and from a release up to 0.4.0
 */
public record Bundle(List<Envelope> envelopes, Optional<SenderProof> proof) {
  public Bundle(List<Envelope> envelopes) {
    this(envelopes, Optional.empty());
  }

  public Bundle {
    envelopes = List.copyOf(envelopes);
  }
}
