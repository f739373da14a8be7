package dev.regent.controller.http.limits;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * Runs a {@link RequestFilter} for a connection, and produces the next piece of a request only when
 * the downstream stage asks for it.
 */
public final class FilterStage extends GraphStage<FlowShape<SessionBytes, SslTlsInbound>> {
  private final Inlet<SessionBytes> in = Inlet.create("FilterStage.in");
  private final Outlet<SslTlsInbound> out = Outlet.create("FilterStage.out");
  private final FlowShape<SessionBytes, SslTlsInbound> shape = FlowShape.of(in, out);

  private record Unread(SSLSession session, ByteBuffer bytes) {}

  @Override
  public FlowShape<SessionBytes, SslTlsInbound> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final RequestFilter filter = new RequestFilter();
    private Optional<Unread> unread = Optional.empty();

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              SessionBytes input = grab(in);
              unread = Optional.of(new Unread(input.session(), input.bytes().asByteBuffer()));
              advance();
            }

            @Override
            public void onPull() {
              advance();
            }

            @Override
            public void onUpstreamFinish() {
              if (unread.isEmpty()) {
                completeStage();
              }
            }
          });
    }

    private void advance() {
      unread.ifPresent(this::pushPiece);
      if (filter.hasEnded() || (unread.isEmpty() && isClosed(in))) {
        completeStage();
      } else if (isAvailable(out)) {
        pull(in);
      }
    }

    private void pushPiece(Unread input) {
      ByteString piece = filter.next(input.bytes());
      if (piece.nonEmpty()) {
        push(out, new SessionBytes(input.session(), piece));
      }
      if (piece.isEmpty() || !input.bytes().hasRemaining()) {
        unread = Optional.empty();
      }
    }
  }
}
