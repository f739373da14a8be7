package dev.regent.controller.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** A private key with its certificate chain, which begins with the key's own certificate. */
record KeyWithChain(PrivateKey secret, List<X509Certificate> chain) {
  static KeyWithChain of(MemberKey key) {
    return new KeyWithChain(key.secret(), List.of(key.certificate()));
  }

  /**
   * Parses a certificate chain and finds its private key. That is the node's own key if the first
   * certificate is for it; otherwise the key must be in the text.
   */
  static KeyWithChain parse(String text, MemberKey node) throws IOException {
    List<X509Certificate> chain = Pem.certificates(text);
    PublicKey key = chain.getFirst().getPublicKey();
    if (MemberKey.digest(key).equals(node.digest())) {
      return new KeyWithChain(node.secret(), chain);
    }
    PrivateKey secret = Pem.secret(text, key.getAlgorithm());
    try {
      Signature proof =
          Signature.getInstance(
              key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
      proof.initSign(secret);
      byte[] signed = proof.sign();
      proof.initVerify(key);
      if (!proof.verify(signed)) {
        throw new IOException("the key is not that of the first certificate");
      }
      return new KeyWithChain(secret, chain);
    } catch (GeneralSecurityException unfit) {
      throw new IOException("the key is no RSA or elliptic one of the first certificate", unfit);
    }
  }

  /** Returns whether the chain is valid at {@code now}, and stays valid for the given time. */
  boolean lasts(Instant now, Duration time) {
    return !now.isBefore(chain.getFirst().getNotBefore().toInstant())
        && now.plus(time).isBefore(end());
  }

  Instant end() {
    return Collections.min(chain.stream().map(one -> one.getNotAfter().toInstant()).toList());
  }

  /** Leaves out the private key. */
  @Override
  public String toString() {
    return "KeyWithChain[" + chain.getFirst().getSubjectX500Principal() + "]";
  }
}
