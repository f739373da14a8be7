package dev.regent.agent.engine.witness.store;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides ChaCha20-Poly1305 for the witness's WAL, through two of the JDK's providers. The default
 * one is fast only under the optimizing compiler, which the daemon leaves off to save memory. The
 * one for PKCS#11 uses the system's NSS library. It is five times faster for a large message, but
 * slower for a small one.
 */
public final class FrameCiphers {
  private static final String ALGORITHM = "ChaCha20-Poly1305";
  private static final Logger LOG = LoggerFactory.getLogger(FrameCiphers.class);
  private static final String CONFIGURATION =
      """
      --name = NSS
      nssDbMode = noDb
      attributes = compatibility
      enabledMechanisms = { CKM_CHACHA20_POLY1305 }
      """;

  private static final Provider STANDARD = named("SunJCE");
  private static final Provider FOR_LARGE = forLarge();

  private FrameCiphers() {}

  public static Cipher forSmallFrames() throws GeneralSecurityException {
    return Cipher.getInstance(ALGORITHM, STANDARD);
  }

  public static Cipher forLargeFrames() throws GeneralSecurityException {
    return Cipher.getInstance(ALGORITHM, FOR_LARGE);
  }

  private static Provider forLarge() {
    // Without this property, the provider would import the key into NSS again for each message.
    System.setProperty("sun.security.pkcs11.disableKeyExtraction", "true");
    try {
      Provider nss = named("SunPKCS11").configure(CONFIGURATION);
      if (!encryptSample(STANDARD).equals(encryptSample(nss))) {
        throw new ProviderException("it encrypts wrongly");
      }
      return nss;
    } catch (GeneralSecurityException
        | ProviderException
        | InvalidParameterException
        | LinkageError unusable) {
      LOG.warn(
          "WAL for the witness is encrypted more slowly, because the NSS library is unusable ({})."
              + " Install the package libnss3 or nss, and restart Regent.",
          Objects.requireNonNullElse(unusable.getCause(), unusable).getMessage());
      return STANDARD;
    }
  }

  private static Provider named(String name) {
    return Optional.ofNullable(Security.getProvider(name))
        .orElseThrow(() -> new ProviderException("this Java runtime lacks " + name));
  }

  private static ByteBuffer encryptSample(Provider provider) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(ALGORITHM, provider);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(new byte[32], "ChaCha20"),
        new IvParameterSpec(new byte[12]));
    cipher.updateAAD(new byte[5]);
    return ByteBuffer.wrap(cipher.doFinal(new byte[1 << 14]));
  }
}
