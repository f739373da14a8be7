package dev.regent.agent.service.trust;

import dev.regent.controller.http.security.NodeRequest;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a request's change to the {@code TrustList}, and records who asked for it (C6).
 *
 * @param history takes a sentence to record in the output of {@code regent history}, and never
 *     blocks
 */
record TrustChanges(KeyRotation keys, Consumer<String> history) {
  private static final Logger LOG = LoggerFactory.getLogger(TrustChanges.class);

  /**
   * Applies and records a change, unless this node has been excluded.
   *
   * @param what describes the change in the past tense, as in "revoked the credential ann"
   */
  void apply(NodeRequest request, String what, TrustStore.Change change)
      throws NodeRequest.Refused, IOException {
    TrustStore store = keys.store();
    if (TrustService.isExcluded(store, keys.tls())) {
      throw new NodeRequest.Refused(TrustService.EXCLUDED);
    }
    store.change(change);
    String sentence =
        "request with %s %s".formatted(request.caller().proof().orElse("no credentials"), what);
    LOG.info("A {}", sentence);
    history.accept("a " + sentence);
  }
}
