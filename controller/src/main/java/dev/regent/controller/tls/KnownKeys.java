package dev.regent.controller.tls;

import dev.regent.protocol.KeyDigest;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts a set of public keys and no others. A certificate's issuer, dates and names are ignored.
 */
final class KnownKeys extends X509ExtendedTrustManager {
  private final Predicate<KeyDigest> known;
  private final Consumer<KeyDigest> refused;

  /**
   * Creates a trust manager.
   *
   * @param known is asked during each handshake, so it must not block
   * @param refused is told of each unknown key that a peer presents
   */
  KnownKeys(Predicate<KeyDigest> known, Consumer<KeyDigest> refused) {
    this.known = known;
    this.refused = refused;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    if (chain.length == 0) {
      throw new CertificateException("no key was shown");
    }
    KeyDigest shown = MemberKey.digest(chain[0].getPublicKey());
    if (!known.test(shown)) {
      refused.accept(shown);
      throw new CertificateException(
          "the key %s is not the one in regent.cluster.security.keys or the trust list;"
                  .formatted(shown)
              + " if this machine has missed a rotation, start its daemon or use another node");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  /** Names no issuers, because peers need not learn which keys this node trusts. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
