package dev.regent.controller.http.security;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.OrderCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards a request from a witness to a data node if its command changes a setting that must be
 * signed, such as the replication mode. Only a data node can sign (W3). The data node checks the
 * caller's token itself, so the request gains no permission from passing through the witness.
 */
public final class OrderForwarding {
  private static final Logger LOG = LoggerFactory.getLogger(OrderForwarding.class);
  private static final int CONNECT_MILLIS = 1_000;
  private static final int ANSWER_MILLIS = 17_000;
  private static final int MAX_ANSWER_BYTES = 1024 * 1024;
  private static final List<String> REQUEST_HEADERS =
      List.of("Authorization", "Idempotency-Key", "Accept");
  private static final Pattern RESPONSE =
      Pattern.compile("(?s)HTTP/1\\.. (\\d{3}) (.*?\r\n)\r\n(.*)");

  private final ClusterSecurity security;
  private final List<NodeSettings> dataNodes;
  private final DatabaseName database;

  private OrderForwarding(
      ClusterSecurity security, List<NodeSettings> dataNodes, DatabaseName database) {
    this.security = security;
    this.dataNodes = dataNodes;
    this.database = database;
  }

  /**
   * Returns an object that forwards a request with these commands, or nothing if this node should
   * handle them itself. The object first tries the data nodes that have reported recently.
   */
  public static Optional<OrderForwarding> of(
      ClusterSettings cluster, LocalNode node, List<Command> commands) {
    VoterState voter = node.voter();
    DatabaseName name = voter.setup().database().name();
    List<NodeId> servers =
        cluster.database(name).stream()
            .flatMap(own -> own.dataNodes().stream())
            .map(DataNodeSettings::node)
            .toList();
    if (servers.contains(voter.setup().self())
        || commands.stream().allMatch(command -> OrderCommand.subjectOf(command).isEmpty())) {
      return Optional.empty();
    }
    List<NodeId> heard =
        voter.freshReports(node.now()).stream().map(report -> report.session().node()).toList();
    List<NodeSettings> targets =
        servers.stream()
            .filter(server -> !cluster.isExcluded(server))
            .sorted(Comparator.comparing(server -> !heard.contains(server)))
            .flatMap(server -> cluster.node(server).stream())
            .toList();
    return cluster
        .security()
        .filter(security -> security.hasAuthority() && !targets.isEmpty())
        .map(security -> new OrderForwarding(security, targets, name));
  }

  /**
   * Returns the URL on a data node at which the caller must repeat the request. It is for a caller
   * with a client certificate, which the witness cannot pass on as it does a token.
   */
  public String location(HttpRequest request) {
    return "https://" + dataNodes.getFirst().httpsEndpoint() + target(request);
  }

  /**
   * Sends the request to the first data node that accepts a connection, and blocks until that node
   * answers.
   *
   * @return the answer, or nothing if no data node accepts a connection
   * @throws IOException if the request was sent but not answered
   */
  public Optional<HttpResponse> send(HttpRequest request, byte[] body) throws IOException {
    for (NodeSettings node : dataNodes) {
      try (Socket plain = new Socket()) {
        Optional<Socket> secured = connect(plain, node);
        if (secured.isPresent()) {
          plain.setSoTimeout(ANSWER_MILLIS);
          secured.get().getOutputStream().write(head(request, node, body.length));
          secured.get().getOutputStream().write(body);
          return Optional.of(response(secured.get().getInputStream()));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Socket> connect(Socket plain, NodeSettings node) {
    try {
      plain.connect(new InetSocketAddress(node.host(), node.httpsPort()), CONNECT_MILLIS);
      plain.setTcpNoDelay(true);
      plain.setSoTimeout(3 * CONNECT_MILLIS);
      var socket =
          (SSLSocket)
              MemberTls.visiting(key -> security.validKeys(node.id()).contains(key))
                  .createSocket(plain, node.host(), node.httpsPort(), true);
      socket.startHandshake();
      return Optional.of(socket);
    } catch (IOException down) {
      LOG.info("An order could not be passed to {}: {}", node.id(), down.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns the path with the database cluster named in its query. Without that, Patroni's paths
   * would refer to the receiving node's first database cluster.
   */
  private String target(HttpRequest request) {
    return request.getUri().path() + "?database=" + database;
  }

  private byte[] head(HttpRequest request, NodeSettings node, int length) {
    String passed =
        REQUEST_HEADERS.stream()
            .flatMap(name -> request.getHeader(name).stream())
            .map(header -> header.name() + ": " + header.value() + "\r\n")
            .collect(Collectors.joining());
    return ("%s %s HTTP/1.0\r\nHost: %s\r\nContent-Type: application/json\r\n"
            + "Content-Length: %s\r\n%s\r\n")
        .formatted(request.method().name(), target(request), node.httpsEndpoint(), length, passed)
        .getBytes(StandardCharsets.UTF_8);
  }

  private static HttpResponse response(InputStream in) throws IOException {
    Matcher answer =
        RESPONSE.matcher(new String(in.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8));
    if (!answer.matches()) {
      throw new IOException("the connection was closed without an answer");
    }
    String headers = answer.group(2);
    return HttpResponse.create()
        .withStatus(Integer.parseInt(answer.group(1)))
        .addHeaders(
            Stream.of("Location", "Cache-Control", "Retry-After", "WWW-Authenticate")
                .flatMap(name ->
                    header(headers, name)
                        .<HttpHeader>map(value -> RawHeader.create(name, value))
                        .stream())
                .toList())
        .withEntity(
            ContentTypes.parse(header(headers, "Content-Type").orElse("application/json")),
            answer.group(3).getBytes(StandardCharsets.UTF_8));
  }

  private static Optional<String> header(String headers, String name) {
    return Pattern.compile("(?im)^" + name + ": (.*)$")
        .matcher(headers)
        .results()
        .findFirst()
        .map(found -> found.group(1));
  }
}
