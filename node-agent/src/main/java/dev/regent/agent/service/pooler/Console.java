package dev.regent.agent.service.pooler;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.text.DurationFormat;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A session with PgBouncer's administration console, over its Unix socket. PgBouncer admits its own
 * operating-system user there without a password. After an exception, the session is unusable.
 */
final class Console implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  private static final int PROTOCOL_3 = 3 << 16;
  private static final int MOST_MESSAGE_BYTES = 1 << 16;

  /**
   * The number of kept rows at which an answer is treated as an error. It is high enough, because a
   * PgBouncer process has at most 5,000 clients, which bounds the pools and server connections that
   * are in use.
   */
  private static final int MOST_KEPT_ROWS = 20_000;

  /**
   * The role for {@link #provokeLookup}. It must be unknown to PgBouncer, which does not look up a
   * role that it knows.
   */
  private static final String UNKNOWN_ROLE = "regent_pooler-probe";

  private final SocketChannel channel;
  private final Selector selector;
  private final ByteBuffer input = ByteBuffer.allocate(MOST_MESSAGE_BYTES).limit(0);

  private Console(SocketChannel channel, Selector selector) {
    this.channel = channel;
    this.selector = selector;
  }

  /** A row of an answer, by column name. */
  record Row(Map<String, String> values) {
    String text(String column) {
      return values.getOrDefault(column, "");
    }

    long number(String column) {
      return NUMBER.matcher(text(column)).matches() ? Long.parseLong(text(column)) : 0;
    }
  }

  /** PgBouncer answered with an error. */
  static final class Refused extends IOException {
    Refused(String message) {
      super(message);
    }
  }

  static Console open(PostgresFiles files, Path socket) throws IOException {
    return open(files, socket, "pgbouncer", "pgbouncer");
  }

  /**
   * Attempts a login with an unknown role, so that PgBouncer looks up that role's password verifier
   * in PostgreSQL and then refuses the login. After a lookup has failed, PgBouncer refuses the next
   * client before it tries another lookup. This login receives that refusal, so that a real client
   * does not.
   *
   * @return PgBouncer's reason for the refusal, or nothing if it gave none in time
   */
  static Optional<String> provokeLookup(PostgresFiles files, Path socket) {
    try {
      open(files, socket, UNKNOWN_ROLE, "postgres").close();
      return Optional.empty();
    } catch (Refused expected) {
      return Optional.of(Quote.forMessage(String.valueOf(expected.getMessage())));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  private static Console open(PostgresFiles files, Path socket, String role, String database)
      throws IOException {
    Console console = new Console(SocketChannel.open(StandardProtocolFamily.UNIX), Selector.open());
    try {
      console.channel.configureBlocking(false);
      files.connect(console.channel, socket);
      console.channel.register(console.selector, SelectionKey.OP_READ);
      byte[] fields = "user\0%s\0database\0%s\0\0".formatted(role, database).getBytes(UTF_8);
      int length = 2 * Integer.BYTES + fields.length;
      console.write(ByteBuffer.allocate(length).putInt(length).putInt(PROTOCOL_3).put(fields));
      console.answer(_ -> false, row -> row);
      return console;
    } catch (IOException | RuntimeException failed) {
      console.close();
      throw failed;
    }
  }

  /** Runs a command that returns no rows. */
  void run(String command) throws IOException {
    select(command, _ -> false, row -> row);
  }

  /**
   * Runs a command, and keeps only a part of each wanted row. The whole answer is never held in
   * memory, because a client without a password can make PgBouncer's lists of databases and pools
   * arbitrarily long.
   */
  <T> List<T> select(String command, Predicate<Row> wanted, Function<Row, T> part)
      throws IOException {
    send(command);
    return answer(wanted, part);
  }

  /** Sends a command without waiting for the answer. */
  void send(String command) throws IOException {
    byte[] text = (command + "\0").getBytes(UTF_8);
    int length = Integer.BYTES + text.length;
    write(ByteBuffer.allocate(1 + length).put((byte) 'Q').putInt(length).put(text));
  }

  /**
   * Writes a message in one call. That suffices, because commands are far shorter than the socket's
   * buffer.
   */
  private void write(ByteBuffer message) throws IOException {
    channel.write(message.flip());
    if (message.hasRemaining()) {
      throw new IOException("PgBouncer does not read its commands");
    }
  }

  private <T> List<T> answer(Predicate<Row> wanted, Function<Row, T> part) throws IOException {
    long start = System.nanoTime();
    List<String> columns = List.of();
    List<T> rows = new ArrayList<>();
    try {
      while (rows.size() < MOST_KEPT_ROWS) {
        if (System.nanoTime() - start > ANSWER_LIMIT.toNanos()) {
          throw new IOException(
              "PgBouncer's answer took more than " + DurationFormat.of(ANSWER_LIMIT));
        }
        long deadline = System.nanoTime() + LIMIT.toNanos();
        ByteBuffer head = read(1 + Integer.BYTES, deadline);
        byte type = head.get();
        ByteBuffer body = read(head.getInt() - Integer.BYTES, deadline);
        switch (type) {
          case 'T' -> columns = columns(body);
          case 'D' -> Optional.of(row(columns, body)).filter(wanted).map(part).ifPresent(rows::add);
          case 'E' -> throw new Refused(error(body));
          case 'Z' -> {
            return rows;
          }
          default -> {}
        }
      }
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException bad) {
      throw new IOException("PgBouncer sent a malformed answer", bad);
    }
    throw new IOException("PgBouncer sent more than %d rows".formatted(MOST_KEPT_ROWS));
  }

  private ByteBuffer read(int length, long deadline) throws IOException {
    if (length < 0 || length > MOST_MESSAGE_BYTES) {
      throw new IOException("PgBouncer sent a message of %d bytes".formatted(length));
    }
    while (input.remaining() < length) {
      int count = channel.read(input.compact());
      input.flip();
      if (count < 0) {
        throw new EOFException("PgBouncer closed the connection");
      }
      if (count == 0) {
        long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (left <= 0) {
          throw new IOException("PgBouncer did not answer within " + DurationFormat.of(LIMIT));
        }
        selector.select(_ -> {}, left);
      }
    }
    byte[] bytes = new byte[length];
    input.get(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static List<String> columns(ByteBuffer body) {
    List<String> columns = new ArrayList<>();
    for (int left = body.getShort(); left > 0; left--) {
      columns.add(string(body));
      // The table, column, type, size, modifier and format follow each name.
      body.position(body.position() + 3 * Integer.BYTES + 3 * Short.BYTES);
    }
    return columns;
  }

  private static Row row(List<String> columns, ByteBuffer body) {
    Map<String, String> values = new HashMap<>();
    int count = body.getShort();
    for (int i = 0; i < count; i++) {
      int length = Math.max(0, body.getInt());
      values.put(columns.get(i), UTF_8.decode(body.slice(body.position(), length)).toString());
      body.position(body.position() + length);
    }
    return new Row(values);
  }

  private static String error(ByteBuffer body) {
    for (byte field = body.get(); field != 0; field = body.get()) {
      String value = string(body);
      if (field == 'M') {
        return value;
      }
    }
    return "an error without a message";
  }

  private static String string(ByteBuffer body) {
    int start = body.position();
    int end = start;
    while (body.get() != 0) {
      end++;
    }
    return UTF_8.decode(body.slice(start, end - start)).toString();
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      selector.close();
    }
  }
}
