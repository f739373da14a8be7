package dev.regent.controller.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Reads and writes certificates and keys in the PEM format (RFC 7468). */
public final class Pem {
  private static final String SECRET = "PRIVATE KEY";
  private static final String CERTIFICATE = "CERTIFICATE";

  private Pem() {}

  /**
   * Returns all certificates in the text, in their order.
   *
   * @throws IOException if there is none, or one is damaged
   */
  public static List<X509Certificate> certificates(String text) throws IOException {
    List<X509Certificate> chain = new ArrayList<>();
    try {
      for (byte[] one : parts(text, CERTIFICATE)) {
        chain.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(one)));
      }
    } catch (GeneralSecurityException | IllegalArgumentException damaged) {
      throw new IOException("a certificate is damaged", damaged);
    }
    return List.copyOf(chain);
  }

  static PrivateKey secret(String text, String algorithm) throws IOException {
    try {
      return KeyFactory.getInstance(algorithm)
          .generatePrivate(new PKCS8EncodedKeySpec(parts(text, SECRET).getFirst()));
    } catch (GeneralSecurityException | IllegalArgumentException damaged) {
      throw new IOException("the key is damaged, or not of the kind " + algorithm, damaged);
    }
  }

  private static List<byte[]> parts(String text, String name) throws IOException {
    List<byte[]> parts =
        Pattern.compile("-----BEGIN %1$s-----([^-]+)-----END %1$s-----".formatted(name))
            .matcher(text)
            .results()
            .map(found -> Base64.getMimeDecoder().decode(found.group(1)))
            .toList();
    if (parts.isEmpty()) {
      throw new IOException("there is no BEGIN " + name);
    }
    return parts;
  }

  static String text(PrivateKey secret) {
    return text(SECRET, secret.getEncoded());
  }

  static String text(X509Certificate certificate) {
    try {
      return text(CERTIFICATE, certificate.getEncoded());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("it was read from its bytes", impossible);
    }
  }

  private static String text(String name, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(name, lines, name);
  }
}
