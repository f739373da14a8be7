package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Random;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameCiphersTest {
  @ParameterizedTest
  @ValueSource(ints = {1, (6 << 10) - 1, 6 << 10, Frame.MOST_WAL_BYTES})
  void theCiphersForFramesAgreeAndRejectAlteredFrames(int bytes) throws Exception {
    byte[] plain = new byte[bytes];
    new Random(bytes).nextBytes(plain);
    byte[] sealed =
        begin(Cipher.getInstance("ChaCha20-Poly1305"), Cipher.ENCRYPT_MODE, 0, 1).doFinal(plain);
    byte[] altered = sealed.clone();
    altered[0] ^= 1;

    for (Cipher cipher : List.of(FrameCiphers.forSmallFrames(), FrameCiphers.forLargeFrames())) {
      assertThat(begin(cipher, Cipher.ENCRYPT_MODE, 0, 1).doFinal(plain)).isEqualTo(sealed);
      assertRefused(begin(cipher, Cipher.DECRYPT_MODE, 0, 1), altered);
      assertRefused(begin(cipher, Cipher.DECRYPT_MODE, 0, 2), sealed);
      assertThat(begin(cipher, Cipher.DECRYPT_MODE, 0, 1).doFinal(sealed)).isEqualTo(plain);
    }
  }

  @Test
  void framesUseTheProvidersOfTheJdk() throws Exception {
    assertThat(FrameCiphers.forSmallFrames().getProvider().getName()).isEqualTo("SunJCE");
    assertThat(FrameCiphers.forLargeFrames().getProvider().getName()).isEqualTo("SunPKCS11-NSS");
  }

  private static void assertRefused(Cipher cipher, byte[] sealed) {
    assertThatThrownBy(() -> cipher.doFinal(sealed)).isInstanceOf(BadPaddingException.class);
  }

  private static Cipher begin(Cipher cipher, int mode, int key, int associated)
      throws GeneralSecurityException {
    byte[] bytes = new byte[32];
    new Random(key).nextBytes(bytes);
    cipher.init(mode, new SecretKeySpec(bytes, "ChaCha20"), new IvParameterSpec(bytes, 0, 12));
    cipher.updateAAD(new byte[] {(byte) associated});
    return cipher;
  }
}
