package dev.regent.agent.engine.witness.store;

import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/**
 * A data node's connection to the witness's {@link WalStore}. WAL travels over it in encrypted
 * pieces called frames.
 */
public final class StoreClient implements Closeable {
  private static final Duration CONNECT = Duration.ofSeconds(2);
  private static final Duration ANSWER = Duration.ofSeconds(10);

  /**
   * The buffer holds more than a whole frame. With a smaller one, the frame's header would be sent
   * in a TLS record of its own.
   */
  private static final int WRITER_BUFFER_BYTES = 2 * Frame.MOST_WAL_BYTES;

  private final Socket plain;
  private final DataInputStream in;
  private final OutputStream unbuffered;
  private DataOutputStream out;

  private StoreClient(Socket plain, Socket used) throws IOException {
    this.plain = plain;
    this.in = new DataInputStream(new BufferedInputStream(used.getInputStream()));
    this.unbuffered = used.getOutputStream();
    this.out = new DataOutputStream(new BufferedOutputStream(unbuffered));
  }

  public static StoreClient connect(
      Endpoint endpoint, DatabaseName database, Optional<SSLSocketFactory> tls) throws IOException {
    StoreSocket plain = new StoreSocket(ANSWER);
    try {
      plain.setTcpNoDelay(true);
      plain.connectWithin(CONNECT, new InetSocketAddress(endpoint.host(), endpoint.port()));
      StoreClient client =
          new StoreClient(
              plain,
              tls.isPresent()
                  ? tls.get().createSocket(plain, endpoint.host(), endpoint.port(), true)
                  : plain);
      client.out.writeInt(StoreWire.GREETING);
      client.out.writeUTF(database.name());
      return client;
    } catch (IOException failed) {
      plain.close();
      throw new IOException(
          "cannot connect to %s (%s); check its daemon and the firewall"
              .formatted(endpoint, Failure.describe(failed)),
          failed);
    }
  }

  public void ping() throws IOException {
    out.write(StoreWire.Request.PING.letter());
    reply();
  }

  /** Becomes the store's only writer, and returns its contents if it has usable ones. */
  public Optional<Contents> open(Token token) throws IOException {
    out.write(StoreWire.Request.OPEN.letter());
    StoreWire.writeRevision(out, token.revision());
    return reply().readBoolean() ? Optional.of(Contents.read(in)) : Optional.empty();
  }

  /**
   * Continues the store if it has the ID in {@code contents}. Otherwise the witness replaces it
   * with an empty store, provided that {@code contents} describes an empty one.
   */
  public void begin(Contents contents) throws IOException {
    out.write(StoreWire.Request.BEGIN.letter());
    contents.write(out);
    reply();
    out = new DataOutputStream(new BufferedOutputStream(unbuffered, WRITER_BUFFER_BYTES));
  }

  public void append(Frame frame) throws IOException {
    out.write(StoreWire.Request.APPEND.letter());
    frame.write(out);
  }

  /** Asks the witness to flush all frames. It may delete WAL before {@code needed}. */
  public void beginFlush(Lsn needed) throws IOException {
    out.write(StoreWire.Request.FLUSH.letter());
    out.writeLong(needed.value());
    out.flush();
  }

  /**
   * Waits for the answer to the oldest {@link #beginFlush} that has not been answered yet. The
   * frames that were sent before that call are then on the witness's disk.
   */
  public Receipt awaitFlush() throws IOException {
    return new Receipt(reply().readLong(), in.readLong(), Duration.ofNanos(in.readLong()));
  }

  public Contents seal(Revision revision) throws IOException {
    out.write(StoreWire.Request.SEAL.letter());
    StoreWire.writeRevision(out, revision);
    return Contents.read(reply());
  }

  /** Asks for the frames that {@link #next} returns. They may begin before {@code from}. */
  public void read(Lsn from) throws IOException {
    out.write(StoreWire.Request.READ.letter());
    out.writeLong(from.value());
  }

  public Optional<Frame> next() throws IOException {
    return reply().readBoolean() ? Optional.of(Frame.read(in)) : Optional.empty();
  }

  private DataInput reply() throws IOException {
    out.flush();
    try {
      String error = in.readUTF();
      if (!error.isEmpty()) {
        throw new IOException(error);
      }
      return in;
    } catch (EOFException closed) {
      throw new IOException("it closed the connection", closed);
    }
  }

  /** Closes the connection. Any thread may call this to end a call that is blocked. */
  @Override
  public void close() throws IOException {
    plain.close();
  }
}
