package dev.regent.agent.service.trust;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.http.security.NodeRequest;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.text.MessageText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds, revokes and lists API tokens and client certificates (C2). */
public final class Tokens {
  private Tokens() {}

  /** A new credential. Only the digest of a token leaves the machine that made it. */
  public record Addition(
      String name, String role, String digest, Optional<Long> expiresMs, boolean certificate) {}

  /** The credential to revoke. */
  public record Name(String name) {}

  /** A credential as {@code regent token list} shows it. */
  public record View(
      String name, String kind, String role, Optional<String> expires, String source) {}

  static List<TrustEntry> add(TrustStore store, Addition wanted, AccessRole role)
      throws NodeRequest.Refused {
    var token =
        new AccessToken(role, wanted.digest(), wanted.expiresMs().map(Instant::ofEpochMilli));
    if (named(store.security(), wanted.name()).findAny().isPresent()) {
      throw new NodeRequest.Refused(
          "%s exists already; choose another name, or run regent token revoke %<s first"
              .formatted(wanted.name()));
    }
    KeyDigest digest = new KeyDigest(token.digest());
    if (store.list().isRevoked(digest) || store.security().owner(digest).isPresent()) {
      throw new NodeRequest.Refused(
          "this key has been revoked, or belongs to a node; create a certificate with a new key");
    }
    if (store.list().text().length() > TrustList.MAX_CHARACTERS) {
      throw new NodeRequest.Refused(
          "the trust list is full; list further tokens in the cluster configuration");
    }
    return List.of(new TrustEntry.Credential(wanted.name(), token, wanted.certificate()));
  }

  static List<TrustEntry> revoke(TrustStore store, String name) throws NodeRequest.Refused {
    List<KeyDigest> digests =
        Stream.concat(
                named(store.configured().security().orElseThrow(), name),
                store.list().all(TrustEntry.Credential.class).stream()
                    .filter(one -> one.name().equals(name))
                    .map(TrustEntry.Credential::token))
            .map(token -> new KeyDigest(token.digest()))
            .toList();
    if (digests.isEmpty()) {
      throw new NodeRequest.Refused(
          "there is no token or certificate of that name; see regent token list");
    }
    if (digests.stream().anyMatch(store.security().validKeys()::contains)) {
      throw new NodeRequest.Refused(
          "this certificate has the key of a node; run regent security rotate to replace that key");
    }
    return digests.stream().<TrustEntry>map(TrustEntry.Revocation::new).toList();
  }

  private static Stream<AccessToken> named(ClusterSecurity security, String name) {
    return Stream.of(security.tokens(), security.clients())
        .flatMap(all -> Stream.ofNullable(all.get(name)));
  }

  static List<View> list(TrustStore store) {
    return Stream.of(false, true)
        .flatMap(certificate ->
            (certificate ? store.security().clients() : store.security().tokens())
                .entrySet().stream()
                    .map(one -> view(store, one.getKey(), one.getValue(), certificate)))
        .toList();
  }

  private static View view(TrustStore store, String name, AccessToken token, boolean certificate) {
    boolean isInFile =
        named(store.configured().security().orElseThrow(), name).anyMatch(token::equals);
    return new View(
        name,
        certificate ? "certificate" : "token",
        MessageText.name(token.role()),
        token.expires().map(Instant::toString),
        isInFile ? "file" : "cluster");
  }
}
