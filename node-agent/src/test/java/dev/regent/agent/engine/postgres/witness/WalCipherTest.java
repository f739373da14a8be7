package dev.regent.agent.engine.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.witness.store.Frame;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class WalCipherTest {
  @Test
  void eachFrameHasItsOwnNonceAndPositionWhateverWasPreparedBeforeIt() {
    SecretKeySpec key = new SecretKeySpec(new byte[32], "HmacSHA256");
    WalCipher writer = new WalCipher(key, new StoreId(1));
    WalCipher reader = new WalCipher(key, new StoreId(1));
    Random random = new Random(1);
    List<String> nonces = new ArrayList<>();

    for (int step = 0; step < 200; step++) {
      if (random.nextBoolean()) {
        writer.prepareFor(position(random));
      }
      if (random.nextInt(4) == 0) {
        assertThat(writer.decrypt(new Frame(position(random), new byte[40]))).isEmpty();
      }
      // The frames just below the limit are encrypted by one provider and decrypted by the other.
      byte[] wal = new byte[WalCipher.LARGE_BYTES + random.nextInt(-60, 20)];
      random.nextBytes(wal);
      Frame frame = writer.encrypt(position(random), ByteBuffer.wrap(wal));
      byte[] altered = frame.ciphertext().clone();
      altered[random.nextInt(altered.length)] ^= 1;
      assertThat(reader.decrypt(new Frame(frame.start(), altered))).isEmpty();
      assertThat(reader.decrypt(frame).orElseThrow()).isEqualTo(wal);
      nonces.add(HexFormat.of().formatHex(frame.ciphertext(), 0, 12));
    }

    assertThat(nonces).doesNotHaveDuplicates();
  }

  /** Returns one of three positions, of which the last has another key. */
  private static WalPosition position(Random random) {
    return new WalPosition(new TimelineId(1), new Lsn(random.nextLong(3) << 29));
  }
}
