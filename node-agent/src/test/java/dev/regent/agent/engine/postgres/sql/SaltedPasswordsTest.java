package dev.regent.agent.engine.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class SaltedPasswordsTest {
  private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

  @Test
  void eachInputGetsTheKeyThatTheJdkDerives() throws GeneralSecurityException {
    SaltedPasswords.install();
    SecretKeyFactory cached = SecretKeyFactory.getInstance(ALGORITHM);
    SecretKeyFactory plain = SecretKeyFactory.getInstance(ALGORITHM, "SunJCE");

    for (int bits = 0; bits < 32; bits++) {
      PBEKeySpec spec =
          new PBEKeySpec(
              ("word" + (bits & 3)).toCharArray(),
              new byte[] {(byte) (bits & 4)},
              1 + (bits & 8),
              256 + (bits & 16));
      // Another test's login may empty the cache once.
      Set<SecretKey> keys = Collections.newSetFromMap(new IdentityHashMap<>());
      for (int login = 0; login < 4; login++) {
        keys.add(cached.generateSecret(spec));
      }
      byte[] expected = plain.generateSecret(spec).getEncoded();
      assertThat(keys)
          .hasSizeLessThan(3)
          .allSatisfy(key -> assertThat(key.getEncoded()).isEqualTo(expected));
    }
  }
}
