package dev.regent.controller.tls;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the node's key, whichever issuers the peer trusts. A different key can be presented for
 * particular host names that a client asks for.
 */
final class NodeKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "own key";

  private final KeyWithChain key;
  private final Map<String, KeyWithChain> byName;

  NodeKeyManager(MemberKey key) {
    this(KeyWithChain.of(key), Map.of());
  }

  /**
   * Creates a key manager that presents {@code key} by default.
   *
   * @param byName other keys, by the lowercase host name that a client asks for (SNI)
   */
  NodeKeyManager(KeyWithChain key, Map<String, KeyWithChain> byName) {
    this.key = key;
    this.byName = byName;
  }

  @Override
  public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String chooseClientAlias(
      String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return ALIAS;
  }

  @Override
  public String chooseEngineClientAlias(
      String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return ALIAS;
  }

  @Override
  public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public @Nullable String chooseServerAlias(
      String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return ofType(ALIAS, type);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    List<SNIServerName> asked =
        engine != null && engine.getHandshakeSession() instanceof ExtendedSSLSession session
            ? session.getRequestedServerNames()
            : List.of();
    return ofType(
        asked.stream()
            .map(name ->
                new String(name.getEncoded(), StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT))
            .findFirst()
            .orElse(ALIAS),
        type);
  }

  /**
   * Returns the alias only if its key has the given type, because TLS asks a server for a key of
   * each type in turn.
   */
  private @Nullable String ofType(String alias, String type) {
    return type.startsWith(getPrivateKey(alias).getAlgorithm()) ? alias : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return byName.getOrDefault(alias, key).chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return byName.getOrDefault(alias, key).secret();
  }
}
