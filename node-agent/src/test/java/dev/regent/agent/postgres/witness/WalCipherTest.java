package dev.regent.agent.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.witness.store.Frame;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class WalCipherTest {
  @Test
  void eachFrameHasItsOwnNonceWhetherOrNotItWasDrawnEarly() {
    WalCipher cipher = new WalCipher(new SecretKeySpec(new byte[32], "HmacSHA256"), new StoreId(1));
    List<String> nonces = new ArrayList<>();

    for (boolean isEarly : List.of(true, false, false, true, true)) {
      if (isEarly) {
        cipher.drawNonce();
      }
      Frame frame = cipher.encrypt(WalPosition.NONE, ByteBuffer.wrap(new byte[] {7}));
      assertThat(cipher.decrypt(frame).orElseThrow()).containsExactly(7);
      nonces.add(HexFormat.of().formatHex(frame.ciphertext(), 0, 12));
    }

    assertThat(nonces).doesNotHaveDuplicates();
  }
}
