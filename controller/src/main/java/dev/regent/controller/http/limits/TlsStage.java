package dev.regent.controller.http.limits;

import akka.stream.Attributes;
import akka.stream.BidiShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.StreamTcpException;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import dev.regent.controller.tls.MemberTls;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * Connects a server's {@link SSLEngine} to a stream, and holds at most one record in each
 * direction. Akka's own stage takes 90 KB for an idle connection, and queues 16 records on each
 * side. As with plain TCP, a client that has closed its side still gets its answer.
 */
public final class TlsStage
    extends GraphStage<BidiShape<ByteString, ByteString, ByteString, SessionBytes>> {
  /**
   * The most plaintext in one TLS record. Small records limit the memory that is held for a client
   * which does not read.
   */
  private static final int RECORD_BYTES = 4096;

  private final Inlet<ByteString> fromServer = Inlet.create("TlsStage.fromServer");
  private final Outlet<ByteString> toClient = Outlet.create("TlsStage.toClient");
  private final Inlet<ByteString> fromClient = Inlet.create("TlsStage.fromClient");
  private final Outlet<SessionBytes> toServer = Outlet.create("TlsStage.toServer");
  private final BidiShape<ByteString, ByteString, ByteString, SessionBytes> shape =
      BidiShape.of(fromServer, toClient, fromClient, toServer);
  private final MemberTls tls;

  public TlsStage(MemberTls tls) {
    this.tls = tls;
  }

  @Override
  public BidiShape<ByteString, ByteString, ByteString, SessionBytes> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic(tls.calledByAnybody());
  }

  private final class Logic extends GraphStageLogic {
    private final SSLEngine engine;

    /**
     * Aborts this connection when it is closed. {@link MemberTls} closes it if an operator locks
     * the calling node out of the cluster, but holds only a weak reference to it. This field keeps
     * the object from being collected while the connection exists.
     */
    private final Closeable connection;

    private ByteString received = ByteString.emptyByteString();
    private ByteString unsent = ByteString.emptyByteString();
    private boolean needsInput = true;

    Logic(SSLEngine engine) {
      super(shape);
      this.engine = engine;
      AsyncCallback<Throwable> abort = createAsyncCallback(this::failStage);
      connection = () -> abort.invoke(new StreamTcpException("the caller has been excluded"));
      onInput(fromServer, bytes -> unsent = bytes);
      onInput(
          fromClient,
          bytes -> {
            received = received.concat(bytes).compact();
            needsInput = false;
          });
      onDemand(toClient, this::cancelStage);
      onDemand(toServer, cause -> cancel(fromClient, cause));
    }

    private void onInput(Inlet<ByteString> inlet, Consumer<ByteString> take) {
      setHandler(
          inlet,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              take.accept(grab(inlet));
              advance();
            }

            @Override
            public void onUpstreamFinish() {
              advance();
            }
          });
    }

    private void onDemand(Outlet<?> outlet, Consumer<Throwable> cancelled) {
      setHandler(
          outlet,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              advance();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              cancelled.accept(cause);
            }
          });
    }

    private void advance() {
      try {
        boolean hasMoved = true;
        while (hasMoved) {
          hasMoved = send() || receive();
        }
      } catch (SSLException refused) {
        end();
        return;
      }
      if (engine.isInboundDone() || (needsInput && isClosed(fromClient))) {
        complete(toServer);
      } else if (needsInput && !hasBeenPulled(fromClient)) {
        pull(fromClient);
      }
      if (engine.isOutboundDone() || (unsent.isEmpty() && isClosed(fromServer))) {
        end();
      } else if (unsent.isEmpty() && !hasBeenPulled(fromServer)) {
        pull(fromServer);
      }
    }

    /** Sends the next record to the client if possible, and returns whether it has done so. */
    private boolean send() throws SSLException {
      if (!isAvailable(toClient) || (unsent.isEmpty() && status() != HandshakeStatus.NEED_WRAP)) {
        return false;
      }
      ByteString records = wrap();
      if (records.nonEmpty()) {
        push(toClient, records);
      }
      return records.nonEmpty();
    }

    /** Returns the next record, or all the records that the handshake needs to send now. */
    private ByteString wrap() throws SSLException {
      ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      ByteString records = ByteString.emptyByteString();
      SSLEngineResult result;
      do {
        result = watched(engine.wrap(unsent.take(RECORD_BYTES).asByteBuffer(), record.clear()));
        unsent = unsent.drop(result.bytesConsumed());
        records = records.concat(ByteString.fromByteBuffer(record.flip()));
      } while (result.bytesProduced() > 0 && status() == HandshakeStatus.NEED_WRAP);
      return records;
    }

    /**
     * Decrypts the next record if possible, and returns whether it has done so. Nothing is read
     * from a client that does not read its responses.
     */
    private boolean receive() throws SSLException {
      if (needsInput || !isAvailable(toServer) || status() == HandshakeStatus.NEED_WRAP) {
        return false;
      }
      ByteBuffer plain = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
      SSLEngineResult result = watched(engine.unwrap(received.asByteBuffer(), plain));
      if (result.getStatus() == Status.BUFFER_OVERFLOW) {
        throw new SSLException("the record is too large");
      }
      received = received.drop(result.bytesConsumed());
      needsInput = received.isEmpty() || result.getStatus() == Status.BUFFER_UNDERFLOW;
      if (result.bytesProduced() > 0) {
        push(
            toServer,
            new SessionBytes(engine.getSession(), ByteString.fromByteBuffer(plain.flip())));
      }
      return result.bytesConsumed() > 0;
    }

    private SSLEngineResult watched(SSLEngineResult result) {
      if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
        tls.watchCaller(connection, engine.getSession());
      }
      return result;
    }

    private HandshakeStatus status() {
      while (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      }
      return engine.getHandshakeStatus();
    }

    /**
     * Ends the connection with a TLS alert. If the handshake has failed, the alert tells the client
     * why.
     */
    private void end() {
      unsent = ByteString.emptyByteString();
      engine.closeOutbound();
      try {
        ByteString alert = wrap();
        if (alert.nonEmpty()) {
          ignoreAllButDemand();
          emit(toClient, alert, this::completeStage);
          return;
        }
      } catch (SSLException broken) {
        // The client learns of the failure from the end of its connection.
      }
      completeStage();
    }

    private void ignoreAllButDemand() {
      setHandler(fromServer, ignoreTerminateInput());
      setHandler(fromClient, ignoreTerminateInput());
      setHandler(toServer, ignoreTerminateOutput());
    }
  }
}
