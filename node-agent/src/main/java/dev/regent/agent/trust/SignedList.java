package dev.regent.agent.trust;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.KeyDigest;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A trust list as it travels between nodes. A witness can pass it on, but cannot change it (W1).
 *
 * @param signer the public key of the data node that signed it
 */
record SignedList(String text, String signer, String signature) {
  private static final String ENDORSED = "regent-data-node-key ";

  static SignedList of(TrustList list, MemberKey key) {
    return new SignedList(list.text(), key.publicKey(), key.sign(list.text()));
  }

  static TrustEntry.Endorsement endorse(KeyDigest admitted, MemberKey key) {
    return new TrustEntry.Endorsement(admitted, key.publicKey(), key.sign(ENDORSED + admitted));
  }

  /**
   * Returns the list if a data node has signed it.
   *
   * <p>Only endorsements that the receiver has not seen yet extend its trust. It already knows what
   * became of the keys in the others, and a removed node could otherwise cite its own.
   */
  Optional<TrustList> verified(ClusterSettings cluster, TrustList known) {
    ClusterSecurity security = cluster.security().orElseThrow();
    Set<KeyDigest> trusted = new HashSet<>();
    security.keys().keySet().stream()
        .filter(cluster::isDataNode)
        .map(security::validKeys)
        .forEach(trusted::addAll);
    Optional<TrustList> list = TrustList.parse(text);
    for (TrustEntry.Endorsement one :
        list.orElse(TrustList.EMPTY).all(TrustEntry.Endorsement.class)) {
      if (!known.lines().containsKey(one.id())
          && !known.isRevoked(one.key())
          && MemberKey.isSignedBy(trusted, one.signer(), ENDORSED + one.key(), one.signature())) {
        trusted.add(one.key());
      }
    }
    return list.filter(_ -> MemberKey.isSignedBy(trusted, signer, text, signature));
  }
}
