package dev.regent.agent.guard.client;

import dev.regent.agent.guard.core.Answer;
import dev.regent.agent.guard.wire.FromGuard;
import dev.regent.agent.guard.wire.Wire;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * A connection to a guard, which exchanges frames and matches answers to requests.
 *
 * <p>The future from {@link #ask} fails if the connection breaks. It is then unknown whether the
 * guard carried out the request.
 */
final class Connection implements AutoCloseable {
  private final SocketChannel channel;
  private final Map<Long, CompletableFuture<Answer>> waiting = new ConcurrentHashMap<>();
  private final AtomicLong requests = new AtomicLong();
  private final CompletableFuture<FromGuard> welcome = new CompletableFuture<>();

  private Connection(SocketChannel channel) {
    this.channel = channel;
  }

  /** Connects and sends a hello. The guard's reply completes {@link #welcome}. */
  static Connection open(Path socket) throws IOException {
    Connection connection = new Connection(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    connection.send(Wire.hello(Wire.VERSION));
    return connection;
  }

  /** Returns the guard's reply to the hello, which is a Welcome or an OtherVersion. */
  CompletableFuture<FromGuard> welcome() {
    return welcome;
  }

  /** Sends the frame that {@code framing} makes for a new request number. */
  CompletableFuture<Answer> ask(LongFunction<ByteBuffer> framing) throws IOException {
    long request = requests.incrementAndGet();
    ByteBuffer frame = framing.apply(request);
    // An oversized frame is refused here. If it were sent, the guard would close the connection,
    // and the daemon would exit.
    if (frame.remaining() > Wire.HEADER_BYTES + Wire.MAX_BODY_BYTES) {
      return CompletableFuture.completedFuture(
          new Answer.Refused(
              "the command line and the environment exceed the limit of %d bytes"
                  .formatted(Wire.MAX_BODY_BYTES)));
    }
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    waiting.put(request, answer);
    send(frame);
    return answer;
  }

  /**
   * Reads frames until the connection breaks. It needs a thread of its own.
   *
   * @param gone called for every {@link FromGuard.PostgresGone}
   */
  void listen(Runnable gone) throws IOException {
    DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
    while (true) {
      byte[] body = new byte[Wire.bodyLength(in.readInt())];
      in.readFully(body);
      hear(Wire.fromGuard(body), gone);
    }
  }

  /** Fails all pending requests. */
  void fail(String reason) {
    EOFException lost = new EOFException(reason);
    welcome.completeExceptionally(lost);
    waiting.values().forEach(answer -> answer.completeExceptionally(lost));
    waiting.clear();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException closedAnyway) {
      // The guard sees the end of the stream even if closing reports an error.
    }
  }

  private void hear(FromGuard word, Runnable gone) {
    switch (word) {
      case FromGuard.Welcome it -> welcome.complete(it);
      case FromGuard.OtherVersion it -> welcome.complete(it);
      case FromGuard.PostgresGone() -> gone.run();
      case FromGuard.Answered(long request, Answer answer) -> {
        CompletableFuture<Answer> asked = waiting.remove(request);
        if (asked != null) {
          asked.complete(answer);
        }
      }
    }
  }

  private synchronized void send(ByteBuffer frame) throws IOException {
    while (frame.hasRemaining()) {
      channel.write(frame);
    }
  }
}
