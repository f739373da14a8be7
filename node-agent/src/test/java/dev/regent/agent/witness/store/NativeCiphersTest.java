package dev.regent.agent.witness.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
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
  @ValueSource(ints = {0, 1, 63, 64, 650, NssContext.MOST_BYTES})
  void itAgreesWithTheStandardCipherAndRejectsAlteredRecords(int bytes) throws Exception {
    Cipher fast = inNewThread(NativeCiphers::useInThisThread);
    byte[] plain = new byte[bytes];
    new Random(bytes).nextBytes(plain);
    for (int key = 0; key < 2; key++) {
      byte[] expected =
          begin(NativeCiphers.forSmallFrames(), Cipher.ENCRYPT_MODE, key, 1).doFinal(plain);
      assertThat(inPlace(begin(fast, Cipher.ENCRYPT_MODE, key, 1), plain)).isEqualTo(expected);
    }
    byte[] sealed = inPlace(begin(fast, Cipher.ENCRYPT_MODE, 0, 1), plain);
    assertThatThrownBy(() -> inPlace(fast, plain)).hasMessageContaining("new nonce");

    for (int at : List.of(0, sealed.length - 1)) {
      byte[] altered = sealed.clone();
      altered[at] ^= 1;
      assertRefused(begin(fast, Cipher.DECRYPT_MODE, 0, 1), altered);
    }
    assertRefused(begin(fast, Cipher.DECRYPT_MODE, 1, 1), sealed);
    assertRefused(begin(fast, Cipher.DECRYPT_MODE, 0, 2), sealed);
    assertThat(inPlace(begin(fast, Cipher.DECRYPT_MODE, 0, 1), sealed)).isEqualTo(plain);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {0, NssContext.TAG_BYTES - 1, NssContext.MOST_BYTES + NssContext.TAG_BYTES + 1})
  void aRecordOfAnImpossibleLengthNeverReachesNss(int bytes) throws Exception {
    Cipher fast = begin(inNewThread(NativeCiphers::useInThisThread), Cipher.DECRYPT_MODE, 0, 1);
    assertThatThrownBy(() -> inPlace(fast, new byte[bytes]))
        .isInstanceOf(BadPaddingException.class)
        .hasMessageContaining("cannot have");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, (6 << 10) - 1, 6 << 10, Frame.MOST_WAL_BYTES})
  void theCiphersForFramesAgreeAndRejectAlteredFrames(int bytes) throws Exception {
    byte[] plain = new byte[bytes];
    new Random(bytes).nextBytes(plain);
    byte[] sealed = begin(inNewThread(() -> {}), Cipher.ENCRYPT_MODE, 0, 1).doFinal(plain);
    byte[] altered = sealed.clone();
    altered[0] ^= 1;

    for (Cipher cipher : List.of(NativeCiphers.forSmallFrames(), NativeCiphers.forLargeFrames())) {
      assertThat(begin(cipher, Cipher.ENCRYPT_MODE, 0, 1).doFinal(plain)).isEqualTo(sealed);
      assertRefused(begin(cipher, Cipher.DECRYPT_MODE, 0, 1), altered);
      assertRefused(begin(cipher, Cipher.DECRYPT_MODE, 0, 2), sealed);
      assertThat(begin(cipher, Cipher.DECRYPT_MODE, 0, 1).doFinal(sealed)).isEqualTo(plain);
    }
  }

  @Test
  void framesUseTheProvidersOfTheJdk() throws Exception {
    assertThat(NativeCiphers.forSmallFrames().getProvider().getName()).isEqualTo("SunJCE");
    assertThat(NativeCiphers.forLargeFrames().getProvider().getName()).isEqualTo("SunPKCS11-NSS");
  }

  @Test
  void onlyAThreadThatAsksUsesNss() throws Exception {
    assertThat(inNewThread(NativeCiphers::useInThisThread).getProvider().getName())
        .isEqualTo("RegentNativeCiphers");
    assertThat(inNewThread(() -> {}).getProvider().getName()).isEqualTo("SunJCE");
  }

  private static void assertRefused(Cipher cipher, byte[] sealed) {
    assertThatThrownBy(() -> inPlace(cipher, sealed)).isInstanceOf(BadPaddingException.class);
  }

  /** Calls the cipher as TLS does, with two views of one buffer that begin after the header. */
  private static byte[] inPlace(Cipher cipher, byte[] input) throws GeneralSecurityException {
    byte[] memory = new byte[5 + input.length + NssContext.TAG_BYTES];
    ByteBuffer in = ByteBuffer.wrap(memory, 5, input.length).put(5, input);
    ByteBuffer out = ByteBuffer.wrap(memory).position(5);
    assertThat(cipher.doFinal(in, out)).isEqualTo(out.position() - 5);
    assertThat(in.remaining()).isZero();
    return Arrays.copyOfRange(memory, 5, out.position());
  }

  private static Cipher begin(Cipher cipher, int mode, int key, int associated)
      throws GeneralSecurityException {
    byte[] bytes = new byte[32];
    new Random(key).nextBytes(bytes);
    cipher.init(mode, new SecretKeySpec(bytes, "ChaCha20"), new IvParameterSpec(bytes, 0, 12));
    cipher.updateAAD(new byte[] {(byte) associated});
    return cipher;
  }

  private static Cipher inNewThread(Runnable first) throws Exception {
    FutureTask<Cipher> task =
        new FutureTask<>(() -> {
          first.run();
          return Cipher.getInstance(NativeCiphers.ALGORITHM);
        });
    Thread.startVirtualThread(task);
    return task.get();
  }
}
