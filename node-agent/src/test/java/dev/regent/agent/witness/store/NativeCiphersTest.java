package dev.regent.agent.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.util.Random;
import java.util.concurrent.FutureTask;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeCiphersTest {
  @ParameterizedTest
  @ValueSource(
      ints = {1, CipherBySize.LARGE_BYTES - 1, CipherBySize.LARGE_BYTES, Frame.MOST_WAL_BYTES})
  void itAgreesWithTheStandardCipherAndRejectsAlteredMessages(int bytes) throws Exception {
    Cipher fast = inNewThread(NativeCiphers::useInThisThread);
    byte[] plain = new byte[bytes];
    new Random(bytes).nextBytes(plain);
    byte[] sealed = begin(inNewThread(() -> {}), Cipher.ENCRYPT_MODE, 1).doFinal(plain);
    byte[] altered = sealed.clone();
    altered[0] ^= 1;

    assertThat(begin(fast, Cipher.ENCRYPT_MODE, 1).doFinal(plain)).isEqualTo(sealed);
    assertThatThrownBy(() -> fast.doFinal(plain)).hasMessageContaining("new nonce");
    assertThatThrownBy(() -> begin(fast, Cipher.DECRYPT_MODE, 1).doFinal(altered))
        .isInstanceOf(BadPaddingException.class);
    assertThatThrownBy(() -> begin(fast, Cipher.DECRYPT_MODE, 2).doFinal(sealed))
        .isInstanceOf(BadPaddingException.class);
    assertThat(begin(fast, Cipher.DECRYPT_MODE, 1).doFinal(sealed)).isEqualTo(plain);
  }

  @Test
  void onlyAThreadThatAsksUsesNss() throws Exception {
    assertThat(inNewThread(NativeCiphers::useInThisThread).getProvider().getName())
        .isEqualTo("RegentNativeCiphers");
    assertThat(inNewThread(() -> {}).getProvider().getName()).isEqualTo("SunJCE");
  }

  private static Cipher begin(Cipher cipher, int mode, int associated)
      throws GeneralSecurityException {
    cipher.init(
        mode, new SecretKeySpec(new byte[32], "ChaCha20"), new IvParameterSpec(new byte[12]));
    cipher.updateAAD(new byte[] {(byte) associated});
    return cipher;
  }

  private static Cipher inNewThread(Runnable first) throws Exception {
    FutureTask<Cipher> task =
        new FutureTask<>(() -> {
          first.run();
          return Cipher.getInstance(CipherBySize.ALGORITHM);
        });
    Thread.startVirtualThread(task);
    return task.get();
  }
}
