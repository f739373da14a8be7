package dev.regent.agent.guard.process;

import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Stores the counter that orders a node's sessions. Each session gets a higher counter than all
 * earlier ones, provided that either the file or the wall clock is correct.
 */
final class SessionStore {
  private final Path file;

  SessionStore(Path file) {
    this.file = file;
  }

  /** Returns a session that is higher than all earlier ones, after storing its counter durably. */
  Session next(NodeId node, Instant now, long random) throws IOException {
    long start = Math.max(stored() + 1, now.toEpochMilli());
    AtomicFile.of(file).write(start + "\n", Durability.DURABLE);
    return new Session(node, start, random);
  }

  private long stored() throws IOException {
    if (!Files.exists(file)) {
      return 0;
    }
    String text = Files.readString(file).strip();
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException damaged) {
      throw new IOException(
          "the session counter "
              + file
              + " holds '"
              + text
              + "' and no number: delete it if the"
              + " wall clock is right",
          damaged);
    }
  }
}
