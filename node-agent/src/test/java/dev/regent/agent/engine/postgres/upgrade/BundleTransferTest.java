package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.job.JobFailed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby stores no more of a bundle than it has room for. */
class BundleTransferTest {
  private static final int CHUNK = BundleTransfer.CHUNK_BYTES;

  @TempDir private Path directory;

  @Test
  void aBundleThatJustFitsIsStored() throws JobFailed, IOException {
    assertThat(receive(2 * CHUNK + 7, 2 * CHUNK + 7)).isTrue();
    assertThat(bundle()).hasSize(2 * CHUNK + 7);
  }

  @Test
  void aLargerBundleIsNotWrittenBeyondTheLimit() throws JobFailed, IOException {
    assertThat(receive(9 * CHUNK, 2 * CHUNK + 7)).isFalse();
    assertThat(bundle()).hasSize(2 * CHUNK);
  }

  private boolean receive(int size, long limit) throws JobFailed, IOException {
    try (FileChannel file =
        FileChannel.open(bundle(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      return BundleTransfer.receive(
          position -> new byte[Math.clamp(size - position, 0, CHUNK)], file, limit);
    }
  }

  private Path bundle() {
    return directory.resolve("bundle");
  }
}
