package dev.regent.agent.guard.process;

import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads {@code global/pg_control} to find out whether a server that started in recovery has left
 * it.
 *
 * <p>The state "in production" alone does not prove that. A crashed primary leaves this state
 * behind, and the next server changes it only after syncing the data directory, which can take
 * seconds. The state is proof only if the file has also changed since the server started. The
 * server's first change sets the state to "in recovery", so "in production" must then have been
 * written later.
 *
 * <p>See StartupXLOG and pg_control.h of PostgreSQL, where the state follows one 64-bit and two
 * 32-bit fields.
 */
final class RecoveryMark {
  private static final int IN_PRODUCTION = 6;
  private static final int FILE_BYTES = 8192;

  private final PostgresFiles files;
  private final Path file;
  private final int stateOffset;

  RecoveryMark(PostgresFiles files, Path data, ServerKind kind) {
    this.files = files;
    this.stateOffset = kind.stateOffset();
    this.file = data.resolve("global").resolve("pg_control");
  }

  /** Returns the file's content, or nothing if it cannot be read. */
  Optional<byte[]> read() {
    try {
      return Optional.of(files.readAt(file, 0, FILE_BYTES).array());
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns whether a server that started with the content {@code atStart} has left recovery. */
  boolean hasLeftRecovery(byte[] atStart) {
    Optional<byte[]> first = read();
    Optional<byte[]> second =
        first.filter(bytes -> state(bytes) == IN_PRODUCTION).flatMap(_ -> read());
    // Two equal readings rule out a read that was torn by a concurrent write.
    return first.isPresent()
        && second.isPresent()
        && Arrays.equals(first.get(), second.get())
        && !Arrays.equals(first.get(), atStart)
        && state(first.get()) == IN_PRODUCTION;
  }

  private int state(byte[] content) {
    return content.length < stateOffset + Integer.BYTES
        ? -1
        : ByteBuffer.wrap(content).order(ByteOrder.nativeOrder()).getInt(stateOffset);
  }
}
