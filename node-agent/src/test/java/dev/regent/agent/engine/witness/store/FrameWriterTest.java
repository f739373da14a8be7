package dev.regent.agent.engine.witness.store;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FrameWriterTest {
  /** Linux accepts writes to /dev/null, and refuses to flush it. */
  @Test
  void aFailedEarlyFlushFailsTheNextFlushAndNotTheClose(@TempDir Path directory)
      throws IOException {
    FrameFile file = new FrameFile(directory, WalPosition.NONE, 0);
    Files.createSymbolicLink(file.path(), Path.of("/dev/null"));
    Frame large = new Frame(WalPosition.NONE, new byte[1 << 20]);
    try (FrameWriter writer = new FrameWriter(file, ByteBuffer.allocate(large.size()))) {
      writer.append(large);

      assertThatIOException()
          .isThrownBy(writer::flush)
          .withMessageStartingWith("cannot flush " + file.path())
          .withMessageNotContaining("Exception");
      assertThatCode(writer::close).doesNotThrowAnyException();
    }
  }
}
