package dev.regent.agent.witness.store;

import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speeds up ChaCha20-Poly1305 with the JDK's PKCS#11 provider and the system's NSS library. The
 * JDK's default implementation is fast only under the optimizing compiler, which the daemon leaves
 * off to save memory.
 *
 * <p>Only the threads that carry WAL see this provider, so votes and leases never depend on NSS.
 */
final class NativeCiphers extends Provider {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(NativeCiphers.class);
  private static final ThreadLocal<Boolean> IS_WANTED = ThreadLocal.withInitial(() -> false);
  private static final String CONFIGURATION =
      """
      --name = NSS
      nssDbMode = noDb
      attributes = compatibility
      enabledMechanisms = { CKM_CHACHA20_POLY1305 }
      """;

  static {
    install();
  }

  private NativeCiphers(Provider standard, Provider nss) {
    super("RegentNativeCiphers", "1", "Passes large messages on to NSS");
    putService(
        new Service(
            this,
            "Cipher",
            CipherBySize.ALGORITHM,
            CipherBySize.class.getName(),
            List.of(),
            Map.of()) {
          @Override
          public Object newInstance(Object unused) throws NoSuchAlgorithmException {
            return new CipherBySize(standard, nss);
          }
        });
  }

  /**
   * Applies to the ciphers and TLS connections that this thread creates from now on. The first call
   * loads NSS.
   */
  static void useInThisThread() {
    IS_WANTED.set(true);
  }

  @Override
  public @Nullable Service getService(String type, String algorithm) {
    return IS_WANTED.get() ? super.getService(type, algorithm) : null;
  }

  private static void install() {
    // The provider would otherwise import the key into NSS again for each message.
    System.setProperty("sun.security.pkcs11.disableKeyExtraction", "true");
    try {
      Provider standard = named("SunJCE");
      Provider nss = named("SunPKCS11").configure(CONFIGURATION);
      if (!Arrays.equals(encryptSample(standard), encryptSample(nss))) {
        throw new ProviderException("it encrypts wrongly");
      }
      Security.insertProviderAt(new NativeCiphers(standard, nss), 1);
    } catch (GeneralSecurityException
        | ProviderException
        | InvalidParameterException
        | LinkageError unusable) {
      LOG.warn(
          "WAL for the witness is encrypted more slowly, because the NSS library is unusable ({})."
              + " Install the package libnss3 or nss, and restart Regent.",
          unusable.getMessage());
    }
  }

  private static Provider named(String name) {
    return Optional.ofNullable(Security.getProvider(name))
        .orElseThrow(() -> new ProviderException("this Java runtime lacks " + name));
  }

  private static byte[] encryptSample(Provider provider) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CipherBySize.ALGORITHM, provider);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(new byte[32], "ChaCha20"),
        new IvParameterSpec(new byte[12]));
    cipher.updateAAD(new byte[5]);
    return cipher.doFinal(new byte[CipherBySize.LARGE_BYTES]);
  }
}
