package dev.regent.agent.cli.client;

import dev.regent.agent.cli.client.IdleConnections.Connection;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.OwnAddress;
import dev.regent.config.settings.NodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends HTTP 1.0 requests to single nodes.
 *
 * <p>It uses plain sockets, because every command starts a new JVM. There, {@code
 * HttpURLConnection} first searches every jar for other protocols, and {@code HttpClient} takes
 * half a second to start.
 */
public final class HttpTransport implements AutoCloseable {
  private static final int CONNECT_MILLIS = 1_000;

  /** The timeout of a read. It is short, because another node can answer if this one is frozen. */
  private static final int READ_MILLIS = 2_000;

  /** The timeout of a command. It is longer than a node waits for a command to be committed. */
  private static final int COMMAND_MILLIS = 20_000;

  /** A node as the local configuration describes it, and sockets that accept only its key. */
  record Way(NodeSettings node, SSLSocketFactory sockets) {}

  private interface Resolver {
    InetSocketAddress resolve(String host, int port);
  }

  private record Request(
      URI node, String head, String body, int patienceMillis, boolean keepAlive) {}

  private final Map<URI, Way> ways;
  private final Optional<String> token;
  private final IdleConnections idle;
  private final Resolver resolver;

  private HttpTransport(
      Map<URI, Way> ways, Optional<String> token, boolean keepsConnections, Resolver resolver) {
    this.resolver = resolver;
    this.ways = Map.copyOf(ways);
    this.token = token;
    this.idle = new IdleConnections(keepsConnections);
  }

  /** Returns a transport for the nodes of an unsecured cluster, or for a proxy in front of them. */
  public static HttpTransport open() {
    return new HttpTransport(Map.of(), Optional.empty(), false, InetSocketAddress::new);
  }

  /** Returns a transport for the nodes of a secured cluster; see {@link Credentials}. */
  static HttpTransport secured(Map<URI, Way> ways, Optional<String> token) {
    return new HttpTransport(ways, token, false, InetSocketAddress::new);
  }

  /**
   * Returns a transport that reuses the connections of its reads, and that must be closed. The
   * command line polls the nodes while it waits for a switchover or a failover. A TLS handshake for
   * each read would take CPU time from that role change, and so prolong the outage.
   */
  public HttpTransport keepingConnections() {
    return new HttpTransport(ways, token, true, resolver);
  }

  /** Returns a transport that needs no name server to reach the daemon with this run directory. */
  HttpTransport onNode(Path runDirectory) {
    return new HttpTransport(ways, token, idle.isOpen(), new OwnAddress(runDirectory)::resolve);
  }

  @Override
  public void close() {
    idle.close();
  }

  /**
   * Returns whether the address may be used. In a secured cluster, the key of the node at that
   * address must be known.
   */
  public boolean reaches(URI node) {
    return ways.isEmpty() || ways.containsKey(node);
  }

  /**
   * Returns the node whose key the server at this address must present. The result is empty in an
   * unsecured cluster.
   */
  Optional<NodeSettings> proven(URI address) {
    return Optional.ofNullable(ways.get(address)).map(Way::node);
  }

  public NodeReply get(URI node, String path) {
    boolean keep = idle.isOpen();
    String head = "GET %s HTTP/1.0\r\n%s".formatted(path, keep ? "Connection: keep-alive\r\n" : "");
    Request request = new Request(node, head, "", READ_MILLIS, keep);
    return idle.take(node).flatMap(old -> askAgain(old, request)).orElseGet(() -> ask(request));
  }

  /**
   * Sends a command. It always uses a new connection, because a command cannot safely be repeated
   * if a reused connection turns out to be broken.
   */
  NodeReply post(URI node, String path, String json) {
    String head =
        "POST %s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n"
            .formatted(path, json.getBytes(StandardCharsets.UTF_8).length);
    return ask(new Request(node, head, json, COMMAND_MILLIS, false));
  }

  /**
   * Sends a read over a reused connection. Returns nothing if that connection is broken, as it is
   * after a restart of the node.
   */
  private Optional<NodeReply> askAgain(Connection connection, Request request) {
    try {
      return Optional.of(exchange(connection, request));
    } catch (SocketTimeoutException | ProtocolException unusable) {
      return Optional.of(new NodeReply.Silent(request.node(), Failure.describe(unusable)));
    } catch (IOException broken) {
      return Optional.empty();
    }
  }

  private NodeReply ask(Request request) {
    URI node = request.node();
    Socket plain = new Socket();
    Connection connection = new Connection(plain, plain);
    try {
      plain.connect(resolver.resolve(host(node), port(node)), CONNECT_MILLIS);
      plain.setSoTimeout(request.patienceMillis());
      if (node.getScheme().equals("https")) {
        connection = new Connection(plain, encrypted(plain, node));
      }
    } catch (IOException failed) {
      connection.close();
      return new NodeReply.Unreachable(node, Failure.describe(failed));
    } catch (RuntimeException unexpected) {
      connection.close();
      throw unexpected;
    }
    try {
      return exchange(connection, request);
    } catch (IOException failed) {
      return new NodeReply.Silent(node, Failure.describe(failed));
    }
  }

  /** Sends the request, and then keeps or closes the connection. */
  private NodeReply exchange(Connection connection, Request request) throws IOException {
    URI node = request.node();
    boolean isReusable = false;
    try {
      String head =
          "%sHost: %s\r\n%s\r\n".formatted(request.head(), node.getAuthority(), pass(node));
      OutputStream out = connection.socket().getOutputStream();
      out.write((head + request.body()).getBytes(StandardCharsets.UTF_8));
      out.flush();
      Duration limit = Duration.ofMillis(request.patienceMillis()).multipliedBy(5);
      Response response =
          Response.read(connection.socket().getInputStream(), request.keepAlive(), limit);
      isReusable = request.keepAlive() && response.hasAnnouncedLength();
      return new NodeReply.Answered(node, response.code(), response.body());
    } finally {
      if (isReusable) {
        idle.offer(node, connection);
      } else {
        connection.close();
      }
    }
  }

  /** Returns the Authorization header. Only nodes that have proven their key get the token. */
  private String pass(URI node) {
    return token
        .filter(_ -> ways.containsKey(node))
        .map("Authorization: Bearer %s\r\n"::formatted)
        .orElse("");
  }

  /**
   * Returns the host of a node's address. {@link URI} finds no host or port in a name whose last
   * label begins with a digit, such as {@code db.1dc}, so the host is then taken from the
   * authority.
   */
  public static String host(URI node) {
    return Optional.ofNullable(node.getHost())
        .orElseGet(() -> node.getAuthority().replaceFirst(":\\d+$", ""));
  }

  static int port(URI node) {
    return node.getHost() != null
        ? node.getPort()
        : Integer.parseInt(node.getAuthority().replaceFirst(".*:", ""));
  }

  private Socket encrypted(Socket plain, URI node) throws IOException {
    Optional<SSLSocketFactory> member = Optional.ofNullable(ways.get(node)).map(Way::sockets);
    SSLSocketFactory way = member.orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
    SSLSocket socket = (SSLSocket) way.createSocket(plain, host(node), port(node), true);
    if (member.isEmpty()) {
      // This is a proxy, whose certificate must match the host name. A node is identified by its
      // key instead, and the name in its certificate is not checked.
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    socket.startHandshake();
    return socket;
  }
}
