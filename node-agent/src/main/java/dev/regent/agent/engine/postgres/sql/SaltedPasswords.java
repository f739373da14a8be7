package dev.regent.agent.engine.postgres.sql;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;

/**
 * Caches the salted passwords of SCRAM logins, as RFC 5802 allows. Deriving one takes nine tenths
 * of a login's CPU time, and an upgrade logs in to every database many times.
 *
 * <p>The JDBC driver has no such cache, but it asks the JVM's security providers for PBKDF2. This
 * class is such a provider, and passes each uncached request on to the JDK's own implementation.
 */
public final class SaltedPasswords extends SecretKeyFactorySpi {
  private static final String ALGORITHM = "PBKDF2WithHmacSHA256";
  private static final int MAX_KEYS = 16;
  private static final Map<Input, SecretKey> KEYS = new ConcurrentHashMap<>();

  private final SecretKeyFactory standard;

  private record Input(CharBuffer password, ByteBuffer salt, int iterations, int bits) {}

  private SaltedPasswords() throws NoSuchAlgorithmException {
    standard = SecretKeyFactory.getInstance(ALGORITHM, Security.getProvider("SunJCE"));
  }

  /**
   * Registers the cache as the JVM's first security provider. Does nothing if it is already
   * registered, or if the JVM lacks the SunJCE provider.
   */
  public static void install() {
    if (Security.getProvider("SunJCE") != null) {
      Security.insertProviderAt(new Registration(), 1);
    }
  }

  @Override
  protected SecretKey engineGenerateSecret(KeySpec request) throws InvalidKeySpecException {
    if (!(request instanceof PBEKeySpec spec) || spec.getSalt() == null) {
      return standard.generateSecret(request);
    }
    Input input =
        new Input(
            CharBuffer.wrap(spec.getPassword()),
            ByteBuffer.wrap(spec.getSalt()),
            spec.getIterationCount(),
            spec.getKeyLength());
    SecretKey key = KEYS.get(input);
    if (key == null) {
      key = standard.generateSecret(spec);
      if (KEYS.size() >= MAX_KEYS) {
        KEYS.clear();
      }
      KEYS.put(input, key);
    }
    return key;
  }

  @Override
  protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type) throws InvalidKeySpecException {
    return standard.getKeySpec(key, type);
  }

  @Override
  protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
    return standard.translateKey(key);
  }

  private static final class Registration extends Provider {
    private static final long serialVersionUID = 1L;

    Registration() {
      super("RegentSaltedPasswords", "1", "Caches the results of PBKDF2");
      putService(
          new Provider.Service(
              this,
              "SecretKeyFactory",
              ALGORITHM,
              SaltedPasswords.class.getName(),
              List.of(),
              Map.of()) {
            @Override
            public Object newInstance(Object unused) throws NoSuchAlgorithmException {
              return new SaltedPasswords();
            }
          });
    }
  }
}
