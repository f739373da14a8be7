package dev.regent.agent.service.trust;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.task.LastResult;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.KeyDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@link TrustList} as it travels between nodes. A witness can pass it on, but cannot change it
 * (W1).
 *
 * @param signer the public key of the data node that signed it
 */
record SignedList(String text, String signer, String signature) {
  private static final String ENDORSED = "regent-data-node-key ";

  /**
   * The longest chain of endorsements that is followed. An endorsement is a data node's signature
   * on the new key of a data node. It lets a node that was down verify a list that is signed with a
   * key that it has never seen. A chain forms when an endorsed key endorses the next one, as when
   * each newly invited node invites another.
   */
  private static final int MAX_ENDORSEMENTS = 32;

  private static final Pattern SIGNER_AND_SIGNATURE =
      Pattern.compile("(\\S{1,256}) (\\S{1,256})\n");

  static SignedList of(TrustList list, MemberKey key) {
    return new SignedList(list.text(), key.publicKey(), key.sign(list.text()));
  }

  /**
   * Returns a function that signs a part of a list, like {@link #of}. The function reuses its last
   * result until the list or the key changes.
   */
  static BiFunction<TrustList, MemberKey, SignedList> cached(UnaryOperator<TrustList> part) {
    LastResult<Map.Entry<TrustList, MemberKey>, SignedList> last =
        new LastResult<>(one -> of(part.apply(one.getKey()), one.getValue()));
    return (list, key) -> last.of(Map.entry(list, key));
  }

  static TrustEntry.Endorsement endorse(KeyDigest admitted, MemberKey key) {
    return new TrustEntry.Endorsement(admitted, key.publicKey(), key.sign(ENDORSED + admitted));
  }

  /**
   * Returns the list if a data node has signed it. Any machine can send a list, so the text is
   * parsed only after the signature has been verified.
   *
   * <p>The signer's key must be valid in the receiver's own list, or be reached from such a key by
   * endorsements that the receiver has not seen before. If the receiver knows an endorsement, its
   * own list already says whether the endorsed key is still valid. Following that endorsement again
   * would let a removed node regain trust by citing its own old endorsement.
   */
  Optional<TrustList> verified(ClusterSettings cluster, TrustList known) {
    ClusterSecurity security = cluster.security().orElseThrow();
    Set<KeyDigest> trusted = new HashSet<>();
    security.keys().keySet().stream()
        .filter(cluster::isDataNode)
        .map(security::validKeys)
        .forEach(trusted::addAll);
    for (TrustEntry.Endorsement one : chain(trusted, known)) {
      if (!MemberKey.isSignedBy(trusted, one.signer(), ENDORSED + one.key(), one.signature())) {
        return Optional.empty();
      }
      trusted.add(one.key());
    }
    return MemberKey.isSignedBy(trusted, signer, text, signature)
        ? TrustList.parse(text)
        : Optional.empty();
  }

  /** Returns the unverified endorsements that may lead from a trusted key to the list's signer. */
  private List<TrustEntry.Endorsement> chain(Set<KeyDigest> trusted, TrustList known) {
    List<TrustEntry.Endorsement> chain = new ArrayList<>();
    while (chain.size() < MAX_ENDORSEMENTS) {
      Optional<TrustEntry.Endorsement> next =
          MemberKey.digest(chain.isEmpty() ? signer : chain.getLast().signer())
              .filter(key -> !trusted.contains(key) && !known.isRevoked(key))
              .flatMap(this::endorsementOf)
              .filter(one -> !known.lines().containsKey(one.id()));
      if (next.isEmpty()) {
        break;
      }
      chain.add(next.get());
    }
    return chain.reversed();
  }

  private Optional<TrustEntry.Endorsement> endorsementOf(KeyDigest key) {
    String start = " endorsement " + key + " ";
    int at = text.indexOf(start);
    Matcher rest = SIGNER_AND_SIGNATURE.matcher(text);
    return at >= 0 && rest.region(at + start.length(), text.length()).lookingAt()
        ? Optional.of(new TrustEntry.Endorsement(key, rest.group(1), rest.group(2)))
        : Optional.empty();
  }
}
