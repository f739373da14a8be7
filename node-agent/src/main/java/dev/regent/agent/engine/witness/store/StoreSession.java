package dev.regent.agent.engine.witness.store;

import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Token;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/** Answers the requests of one data node's connection to the witness's {@link WalStore}. */
final class StoreSession {
  private static final Duration ADMISSION = Duration.ofMillis(10);
  private static final Duration EARLY_ADMISSION = Duration.ofMillis(8);
  private final WalStore store;
  private final StoreServer.Access access;
  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private Optional<WalStore.Writer> writer = Optional.empty();
  private Optional<IOException> failedAppend = Optional.empty();
  private long admittedAt = System.nanoTime();

  StoreSession(Socket socket, WalStore store, StoreServer.Access access) throws IOException {
    this.store = store;
    this.access = access;
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /**
   * Answers requests until the other side closes the connection, or until a failure has been
   * reported to it.
   */
  void serve() throws IOException {
    try {
      for (int letter = in.read(); letter >= 0; letter = in.read()) {
        handle(StoreWire.Request.of(letter));
      }
    } catch (IOException failed) {
      out.writeUTF(Failure.describe(failed));
      out.flush();
    }
  }

  private void handle(StoreWire.Request request) throws IOException {
    admit(request);
    answer(request);
    out.flush();
    if (request == StoreWire.Request.FLUSH) {
      // If the next check that the caller is still a data node is due soon, it is made now. The
      // primary is still processing the answer, so the check delays no commit.
      admitIfOlderThan(EARLY_ADMISSION);
    }
  }

  /**
   * Checks that the caller is still a data node, because its key can be revoked while it is
   * connected. Appends and flushes reuse a recent check, because each check adds to the latency of
   * commits.
   */
  private void admit(StoreWire.Request request) throws IOException {
    boolean isCommit = request == StoreWire.Request.APPEND || request == StoreWire.Request.FLUSH;
    admitIfOlderThan(isCommit ? ADMISSION : Duration.ZERO);
  }

  private void admitIfOlderThan(Duration age) throws IOException {
    long now = System.nanoTime();
    if (now - admittedAt >= age.toNanos()) {
      access.admit(socket);
      admittedAt = now;
    }
  }

  private void answer(StoreWire.Request request) throws IOException {
    switch (request) {
      case PING -> succeed();
      case OPEN -> open(new Token(StoreWire.readRevision(in)));
      case BEGIN -> {
        store.begin(writer(), Contents.read(in));
        succeed();
      }
      case APPEND -> append(Frame.read(in));
      case FLUSH -> flush(new Lsn(in.readLong()));
      case SEAL -> {
        Contents contents = store.seal(StoreWire.readRevision(in));
        contents.write(succeed());
      }
      case READ -> {
        store.read(
            new Lsn(in.readLong()),
            frame -> {
              succeed().writeBoolean(true);
              frame.write(out);
            });
        succeed().writeBoolean(false);
      }
    }
  }

  private void open(Token token) throws IOException {
    if (!access.mayWrite(token)) {
      throw new IOException("its ledger does not name the fencing token " + token);
    }
    writer = Optional.of(store.open(token));
    Optional<Contents> contents = store.contents();
    succeed().writeBoolean(contents.isPresent());
    if (contents.isPresent()) {
      contents.get().write(out);
    }
  }

  private void append(Frame frame) {
    try {
      if (failedAppend.isEmpty()) {
        store.append(writer(), frame);
      }
    } catch (IOException failed) {
      failedAppend = Optional.of(failed);
    }
  }

  private void flush(Lsn needed) throws IOException {
    if (failedAppend.isPresent()) {
      throw failedAppend.get();
    }
    Receipt receipt = store.flush(writer(), needed);
    succeed().writeLong(receipt.bytes());
    out.writeLong(receipt.roomBytes());
    out.writeLong(receipt.flushTime().toNanos());
  }

  private WalStore.Writer writer() throws IOException {
    return writer.orElseThrow(() -> new IOException("the store was not opened for writing"));
  }

  private DataOutput succeed() throws IOException {
    out.writeUTF("");
    return out;
  }
}
