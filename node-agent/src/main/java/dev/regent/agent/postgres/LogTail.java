package dev.regent.agent.postgres;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The end of a log that may be larger than this process, and whose bytes need not be text. */
public record LogTail(Path log, int bytes) {
  public String read() throws IOException {
    try (SeekableByteChannel file = Files.newByteChannel(log)) {
      file.position(Math.max(0, file.size() - bytes));
      byte[] tail = Channels.newInputStream(file).readNBytes(bytes);
      return new String(tail, StandardCharsets.UTF_8);
    }
  }
}
