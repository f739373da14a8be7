package dev.regent.controller.http;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.Host;
import akka.http.javadsl.settings.ServerSettings;
import akka.io.Inet;
import akka.io.TcpSO;
import akka.stream.ActorMaterializer;
import akka.stream.ActorMaterializerSettings;
import akka.stream.Attributes;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import akka.stream.StreamTcpException;
import akka.stream.SystemMaterializer;
import akka.stream.TLSProtocol;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.controller.http.limits.FilterStage;
import dev.regent.controller.http.limits.LargeAnswers;
import dev.regent.controller.http.limits.RequestRefusal;
import dev.regent.controller.http.limits.TlsStage;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import scala.concurrent.duration.FiniteDuration;

/** Binds the HTTP server of a node. */
public final class HttpServer {
  private static final Duration IDLE = Duration.ofMinutes(1);

  private static final Duration ANSWER = Duration.ofSeconds(20);

  /**
   * Delays the cancellation of a connection's stream, as Akka HTTP's own server does, so that the
   * last response is sent before the connection closes.
   */
  private static final Attributes ANSWERS_FIRST =
      Attributes.apply(
          new Attributes.CancellationStrategy(
              Attributes.cancellationStrategyAfterDelay(
                  FiniteDuration.create(100, TimeUnit.MILLISECONDS),
                  Attributes.cancellationStrategyFailStage())));

  /**
   * The length of the listen queue. If a burst of connections overflows it, a health check must
   * retry a second later.
   */
  private static final int BACKLOG = 512;

  /** Bounds the kernel's memory for a client that does not read. */
  private static final int SEND_BUFFER_BYTES = 128 * 1024;

  /**
   * Turns off three features of Akka HTTP. Its error log would quote a malformed request, with its
   * line breaks and any token in it. It would parse headers that Regent reads as text, and cache
   * them for each connection. Its request timeout would keep a closed connection in memory, so
   * {@link Port} has its own timeout.
   */
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          akka.http.server.request-timeout = off
          akka.http.server.parsing {
            error-logging-verbosity = off
            modeled-header-parsing = off
            header-cache.default = 0
          }
          """);

  private HttpServer() {}

  /** Thrown when the server cannot listen on its address. */
  public static final class CannotListen extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CannotListen(Endpoint listen, Throwable cause) {
      super(
          ("cannot listen for HTTP on %s: %s; another process may have the port, or the address is"
                  + " not one of this machine; see the node's http port in its configuration")
              .formatted(listen, reason(cause)),
          cause);
    }

    private static String reason(Throwable failure) {
      Throwable last = failure;
      while (last.getCause() != null) {
        last = last.getCause();
      }
      return String.valueOf(last.getMessage());
    }
  }

  /**
   * Whether another process of this user may listen on the same port, with SO_REUSEPORT. The guard
   * does that in order to answer health checks while the daemon cannot.
   */
  public enum Sharing {
    NEVER,
    /**
     * The port must be free when this server binds it, so that a conflict with another program is
     * noticed. It may be shared afterward.
     */
    LATER,
    ALREADY
  }

  private static final class SharedPort extends Inet.AbstractSocketOptionV2 {
    private final Sharing sharing;

    SharedPort(Sharing sharing) {
      this.sharing = sharing;
    }

    @Override
    public void beforeServerSocketBind(ServerSocket socket) {
      share(socket, sharing == Sharing.ALREADY);
    }

    @Override
    public void afterBind(ServerSocket socket) {
      share(socket, sharing != Sharing.NEVER);
    }

    private static void share(ServerSocket socket, boolean isShared) {
      try {
        socket.setOption(StandardSocketOptions.SO_REUSEPORT, isShared);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** Starts to answer requests. The stage fails with {@link CannotListen}. */
  public static CompletionStage<Tcp.ServerBinding> start(
      ActorSystem<?> system, DatabaseAccess access, HttpOptions options, Sharing sharing) {
    Materializer materializer = apart(system, options);
    Port port = new Port(system, access, options, materializer.executionContext());
    return Tcp.get(system)
        .bind(
            options.listen().host(),
            options.listen().port(),
            BACKLOG,
            List.of(new SharedPort(sharing), TcpSO.sendBufferSize(SEND_BUFFER_BYTES)),
            true,
            Optional.of(IDLE))
        .to(
            Sink.foreach(connection ->
                connection.handleWith(
                    port.counted(connection.remoteAddress().getAddress()), materializer)))
        .run(materializer)
        .exceptionally(failure -> {
          materializer.shutdown();
          throw new CompletionException(new CannotListen(options.listen(), failure));
        });
  }

  /**
   * Answers one made-up health check in memory, without a socket. The first request takes far
   * longer than later ones, and this keeps that delay from a real health check.
   */
  public static CompletionStage<Done> warmUp(
      ActorSystem<?> system, DatabaseAccess access, HttpOptions options) {
    Materializer materializer = apart(system, options);
    return Source.single(ByteString.fromString("GET /primary HTTP/1.0\r\n\r\n"))
        .via(
            new Port(system, access, options, materializer.executionContext())
                .conversation(InetAddress.getLoopbackAddress(), () -> {}))
        .run(materializer)
        .whenComplete((_, _) -> materializer.shutdown());
  }

  /** What the connections of one port share. */
  private static final class Port {
    private final OpenConnections connections = new OpenConnections();
    private final LargeAnswers largeAnswers = new LargeAnswers();
    private final Executor thread;
    private final HttpApi api;
    private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> protocol;

    Port(ActorSystem<?> system, DatabaseAccess access, HttpOptions options, Executor thread) {
      this.thread = thread;
      ServerSettings settings =
          forEveryClient(ServerSettings.create(SETTINGS.withFallback(system.settings().config())));
      api = new HttpApi(access, options, SystemMaterializer.get(system).materializer());
      protocol =
          Http.get(system)
              .serverLayer(settings)
              .atop(
                  BidiFlow.fromFlows(
                      Flow.<TLSProtocol.SslTlsOutbound>create()
                          .collectType(TLSProtocol.SendBytes.class)
                          .map(TLSProtocol.SendBytes::bytes),
                      new FilterStage()))
              .atop(transport(options.door()));
    }

    /**
     * Returns the flow of one connection, and counts it in {@link OpenConnections}, which closes
     * old connections at the limit. Akka's own limit would make new clients wait, including health
     * checks.
     */
    Flow<ByteString, ByteString, ?> counted(InetAddress from) {
      SharedKillSwitch cut = KillSwitches.shared("connection");
      Runnable close = () -> cut.abort(new StreamTcpException("too many connections"));
      connections.opened(from, close);
      Flow<ByteString, ByteString, CompletionStage<Done>> half =
          Flow.<ByteString>create().via(cut.<ByteString>flow()).watchTermination(Keep.right());
      return half.via(conversation(from, close))
          .viaMat(
              half,
              (in, out) ->
                  CompletableFuture.allOf(in.toCompletableFuture(), out.toCompletableFuture())
                      .whenComplete((_, _) -> {
                        connections.closed(from, close);
                        largeAnswers.closed(close);
                      }))
          .addAttributes(ANSWERS_FIRST);
    }

    Flow<ByteString, ByteString, NotUsed> conversation(InetAddress from, Runnable close) {
      RemoteAddress client = RemoteAddress.create(from);
      return Flow.<HttpRequest>create()
          .mapAsync(
              1,
              request -> answer(request.addAttribute(AttributeKeys.remoteAddress, client), close))
          .join(protocol);
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request, Runnable close) {
      Optional<RequestRefusal> refusal = RequestRefusal.of(request);
      if (refusal.isPresent()) {
        return CompletableFuture.completedFuture(
            Reply.error(refusal.get().status(), "invalid", refusal.get().message()));
      }
      // Queue each request on the port's thread, behind the waiting requests of other connections.
      // A client that has sent many requests at once then cannot hold up the other clients.
      return CompletableFuture.completedFuture(request)
          .thenComposeAsync(_ -> inTime(api.apply(request).toCompletableFuture()), thread)
          .thenApply(response -> {
            if (RequiredRole.by(request).isEmpty()) {
              largeAnswers.add(close, response.entity().getContentLengthOption().orElse(0));
            }
            return response;
          });
    }
  }

  /**
   * Answers 503 if there is no response within {@link #ANSWER}. That answer is plain text, so that
   * it is not taken for one of Regent's JSON errors, from which a client can tell whether its
   * command was carried out.
   */
  private static CompletionStage<HttpResponse> inTime(CompletableFuture<HttpResponse> answer) {
    return answer.isDone()
        ? answer
        : answer.completeOnTimeout(
            Reply.empty(503).withEntity("This node did not answer in time."),
            ANSWER.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /**
   * Returns the TLS layer for the HTTPS port, and a pass-through layer otherwise. Akka's TLSPlacebo
   * is not used, because it would load Java's default trust store, and fail if that is
   * misconfigured.
   */
  private static BidiFlow<ByteString, ByteString, ByteString, TLSProtocol.SessionBytes, NotUsed>
      transport(HttpAuthenticator door) {
    if (door instanceof HttpAuthenticator.Keyed keyed) {
      return BidiFlow.fromGraph(new TlsStage(keyed.tls()));
    }
    SSLSession none = emptySession();
    return BidiFlow.fromFlows(
        Flow.<ByteString>create(),
        Flow.<ByteString>create().map(bytes -> new TLSProtocol.SessionBytes(none, bytes)));
  }

  private static SSLSession emptySession() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[0], null);
      return context.createSSLEngine().getSession();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("the Java runtime has no TLS", missing);
    }
  }

  /**
   * Returns a materializer that runs this port's connections on a thread of their own. Any client
   * can keep that thread busy, so neither the other port nor the actors may depend on it.
   */
  // Akka has no other way to name a materializer's dispatcher.
  @SuppressWarnings("deprecation")
  private static Materializer apart(ActorSystem<?> system, HttpOptions options) {
    String dispatcher =
        options.door() instanceof HttpAuthenticator.Keyed
            ? "regent-https-dispatcher"
            : "regent-http-dispatcher";
    akka.actor.ActorSystem classic = Adapter.toClassic(system);
    return ActorMaterializer.create(
        ActorMaterializerSettings.create(classic).withDispatcher(dispatcher), classic);
  }

  /**
   * Accepts HTTP/1.0 without a Host header, as load balancers send it, and unescaped queries, as
   * monitoring systems send them. Akka accepts a request without a Host header only if a default
   * host is set. The value of that default does not matter: Regent reads only the request's own
   * Host header, and Akka does not add one.
   */
  private static ServerSettings forEveryClient(ServerSettings usual) {
    return usual
        .withDefaultHostHeader(Host.create("localhost"))
        .withParserSettings(
            usual
                .getParserSettings()
                .withUriParsingMode(Uri.RELAXED)
                .withIncludeTlsSessionInfoHeader(true));
  }
}
