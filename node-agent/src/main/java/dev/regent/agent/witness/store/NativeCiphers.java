package dev.regent.agent.witness.store;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speeds up ChaCha20-Poly1305 with the system's NSS library. The JDK's default implementation is
 * fast only under the optimizing compiler, which the daemon leaves off to save memory.
 *
 * <p>The stored WAL is always encrypted through one of the JDK's providers. The one for PKCS#11 is
 * five times faster for a large message, but slower for a small one. A commit waits for four
 * operations on small TLS records, so TLS gets this provider, which calls NSS directly.
 *
 * <p>Only the threads that carry WAL see this provider, so votes and leases never depend on NSS.
 */
public final class NativeCiphers extends Provider {
  static final String ALGORITHM = "ChaCha20-Poly1305";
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

  private static final Provider STANDARD = named("SunJCE");
  private static final Provider FOR_LARGE = install();

  private NativeCiphers() {
    super("RegentNativeCiphers", "1", "Passes TLS records on to NSS");
    putService(
        new Service(
            this, "Cipher", ALGORITHM, TlsRecordCipher.class.getName(), List.of(), Map.of()) {
          @Override
          public Object newInstance(Object unused) {
            return new TlsRecordCipher();
          }
        });
  }

  public static Cipher forSmallFrames() throws GeneralSecurityException {
    return Cipher.getInstance(ALGORITHM, STANDARD);
  }

  public static Cipher forLargeFrames() throws GeneralSecurityException {
    return Cipher.getInstance(ALGORITHM, FOR_LARGE);
  }

  /**
   * Applies to the TLS connections that this thread creates from now on. The first call loads NSS.
   */
  static void useInThisThread() {
    IS_WANTED.set(true);
  }

  @Override
  public @Nullable Service getService(String type, String algorithm) {
    return IS_WANTED.get() ? super.getService(type, algorithm) : null;
  }

  /** Returns the provider for large frames. */
  private static Provider install() {
    // The provider would otherwise import the key into NSS again for each message.
    System.setProperty("sun.security.pkcs11.disableKeyExtraction", "true");
    try {
      Provider nss = named("SunPKCS11").configure(CONFIGURATION);
      Provider direct = new NativeCiphers();
      // Even when it is asked by name, the provider serves only threads that have made this call.
      useInThisThread();
      ByteBuffer expected = encryptSample(STANDARD);
      if (!expected.equals(encryptSample(nss)) || !expected.equals(encryptSample(direct))) {
        throw new ProviderException("it encrypts wrongly");
      }
      Security.insertProviderAt(direct, 1);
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
    } finally {
      IS_WANTED.remove();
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
    ByteBuffer sealed = ByteBuffer.allocate(NssContext.MOST_BYTES + NssContext.TAG_BYTES);
    cipher.doFinal(ByteBuffer.allocate(NssContext.MOST_BYTES), sealed);
    return sealed.flip();
  }
}
