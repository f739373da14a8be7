package dev.regent.agent.linux.process;

import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The address that this node's host name had when the daemon began to listen on it. The daemon
 * records it in its run directory, so that programs on this machine reach it without a name server.
 */
public record OwnAddress(Path runDirectory) {
  private static final int MOST_BYTES = 512;

  public void record(String host, InetAddress address) throws IOException {
    AtomicFile.readable(file())
        .write(host + " " + address.getHostAddress() + "\n", Durability.UNSYNCED);
  }

  /** Returns the recorded address if the host is this node's, and otherwise looks the host up. */
  public InetSocketAddress resolve(String host, int port) {
    try (InputStream in = Files.newInputStream(file())) {
      String[] words =
          new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).strip().split(" ", -1);
      return words.length == 2 && words[0].equals(host)
          ? new InetSocketAddress(InetAddress.ofLiteral(words[1]), port)
          : new InetSocketAddress(host, port);
    } catch (IOException | IllegalArgumentException notRecorded) {
      return new InetSocketAddress(host, port);
    }
  }

  private Path file() {
    return runDirectory.resolve("own-address");
  }
}
