package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks whether the postmaster accepts new connections. An existing session keeps answering while
 * the postmaster hangs, although no new client can connect.
 *
 * <p>If the kernel shows that the postmaster is waiting for connections, no probe is needed. If the
 * postmaster has not been seen in that state for a second, it is sent an SSLRequest every second,
 * which is the first message that {@code libpq} sends (see "Message Formats" in PostgreSQL's
 * manual). An answer proves that the postmaster has accepted the connection and forked. It comes
 * even if the server is still starting or has reached {@code max_connections}. With {@code
 * log_connections}, each probe adds a line to the log. The probe prefers the Unix socket, because a
 * flood of clients can fill the TCP port's queue, which would be mistaken for a hang.
 *
 * <p>This class never blocks. A separate thread probes, and a later health check reads the result.
 */
final class ConnectionProbe {
  private static final Duration PACE = Duration.ofSeconds(1);
  private static final byte[] SSL_REQUEST = {0, 0, 0, 8, 4, (byte) 210, 22, 47};

  private final ServerContext server;
  private Optional<Question> asked = Optional.empty();
  private long askedAt;
  private long provenAt;
  private boolean failed;

  ConnectionProbe(ServerContext server) {
    this.server = server;
    this.askedAt = server.waits().now() - PACE.toNanos();
    this.provenAt = askedAt;
  }

  /** Returns whether the last connection attempt failed. Each health check calls it. */
  boolean areRefused(Optional<DataProcesses.Identity> postmaster) {
    asked.filter(Question::isOver).ifPresent(this::judge);
    if (asked.isPresent() && server.waits().passed(askedAt, SqlSession.ANSWER)) {
      judge(asked.get());
    }
    if (asked.isEmpty()
        && (failed || server.waits().passed(provenAt, PACE.dividedBy(2)))
        && postmaster.filter(DataProcesses::isWaitingForClients).isPresent()) {
      provenAt = server.waits().now();
      failed = false;
    }
    boolean due = server.waits().passed(askedAt, PACE) && server.waits().passed(provenAt, PACE);
    if (asked.isEmpty() && (failed || due)) {
      askedAt = server.waits().now();
      asked = Optional.of(Question.to(server.files(), address()));
    }
    return failed;
  }

  private void judge(Question question) {
    failed = !question.isAnswered();
    question.close();
    asked = Optional.empty();
  }

  /** Discards the results, which say nothing about a new postmaster. */
  void forget() {
    asked.ifPresent(Question::close);
    asked = Optional.empty();
    failed = false;
  }

  private SocketAddress address() {
    int port = server.settings().endpoint().port();
    Path socket = server.layout().run().resolve(".s.PGSQL." + port);
    return server.files().exists(socket)
        ? UnixDomainSocketAddress.of(socket)
        : new InetSocketAddress(server.sessions().own().host(), port);
  }

  /** One probe. Its result is true if the server answered, and false if the attempt failed. */
  private record Question(Optional<SocketChannel> channel, CompletableFuture<Boolean> answer) {
    static Question to(PostgresFiles files, SocketAddress address) {
      try {
        SocketChannel channel =
            address instanceof UnixDomainSocketAddress
                ? SocketChannel.open(StandardProtocolFamily.UNIX)
                : SocketChannel.open();
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Thread.ofVirtual()
            .name("new-session")
            .start(() -> answer.complete(isAnswered(files, channel, address)));
        return new Question(Optional.of(channel), answer);
      } catch (IOException noSocket) {
        return new Question(Optional.empty(), CompletableFuture.completedFuture(false));
      }
    }

    // Closes the connection at once, because the backend would wait for more input, and a shutdown
    // would wait for that backend.
    private static boolean isAnswered(
        PostgresFiles files, SocketChannel channel, SocketAddress address) {
      try (channel) {
        if (address instanceof UnixDomainSocketAddress socket) {
          files.connect(channel, socket.getPath());
        } else {
          channel.connect(address);
        }
        channel.write(ByteBuffer.wrap(SSL_REQUEST));
        return channel.read(ByteBuffer.allocate(1)) == 1;
      } catch (IOException refusedOrGivenUp) {
        return false;
      }
    }

    boolean isOver() {
      return answer.isDone();
    }

    boolean isAnswered() {
      return answer.getNow(false);
    }

    void close() {
      channel.ifPresent(open -> {
        try {
          open.close();
        } catch (IOException nothingToLose) {
          // The probe carried no data, so nothing is lost.
        }
      });
    }
  }
}
