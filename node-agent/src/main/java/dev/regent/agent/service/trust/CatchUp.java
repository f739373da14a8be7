package dev.regent.agent.service.trust;

import dev.regent.agent.linux.process.Failure;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the other nodes' {@link TrustList}s when a node starts, to learn the changes of keys that
 * it has missed. It compares all lists before it merges any, because this node still trusts a node
 * that was excluded while this one was down, and the excluded node may answer first (K6).
 */
final class CatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  /**
   * How long lists are collected. This must be less than the 2 s for which a starting daemon waits
   * for {@link #run}.
   */
  private static final Duration COLLECTING = Duration.ofMillis(1_800);

  private final TrustStore store;
  private final List<SignedList> received = new ArrayList<>();
  private boolean isCollecting = true;

  CatchUp(TrustStore store) {
    this.store = store;
  }

  void run(MemberTls tls) {
    var exchange = new ListExchange(store, tls, () -> {}, this::receive);
    try {
      var _ = Thread.startVirtualThread(() -> exchange.exchange(_ -> true)).join(COLLECTING);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    merge();
  }

  synchronized void receive(SignedList list) throws IOException {
    if (isCollecting) {
      received.add(list);
    } else {
      store.accept(list);
    }
  }

  /**
   * Merges the received lists into this node's list. A list is left out if the key that signed it
   * is revoked in a list from another signer.
   */
  synchronized void merge() {
    isCollecting = false;
    List<SignedList> distrusted = new ArrayList<>();
    for (SignedList list : received) {
      TrustList content = list.verified(store.get(), store.list()).orElse(TrustList.EMPTY);
      received.stream()
          .filter(other -> !other.signer().equals(list.signer()))
          .filter(other -> MemberKey.digest(other.signer()).filter(content::isRevoked).isPresent())
          .forEach(distrusted::add);
    }
    received.removeAll(distrusted);
    for (SignedList list : received) {
      try {
        store.accept(list);
      } catch (IOException failed) {
        LOG.warn("A trust list is not in force on this node: {}", Failure.describe(failed));
      }
    }
  }
}
