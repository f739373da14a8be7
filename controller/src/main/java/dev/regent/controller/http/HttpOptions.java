package dev.regent.controller.http;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.settings.local.OtherCluster;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How a node answers HTTP.
 *
 * @param listen where
 * @param commandTimeout how long a command waits for its commit before the outcome is called
 *     unknown; longer than an election, so that a command given during one still gets through
 * @param version of this build
 * @param door who is let in, to what
 * @param names where the cell's nodes are, and under which names they are asked
 * @param cells for the page of all cells, this one first
 */
public record HttpOptions(
    Endpoint listen,
    Duration commandTimeout,
    String version,
    HttpAuthenticator door,
    ServedNames names,
    List<OtherCluster> cells) {
  /** Below the 20 s after which {@link HttpServer} answers without saying anything. */
  private static final Duration LONGEST = Duration.ofSeconds(15);

  public HttpOptions {
    Invariants.require(
        commandTimeout.isPositive() && commandTimeout.compareTo(LONGEST) <= 0,
        "command timeout in 0..15 s, got: " + commandTimeout);
  }

  /** Of the port for plain HTTP. */
  public static HttpOptions of(ClusterSettings cell, LocalSettings local) {
    NodeSettings self = cell.node(local.self()).orElseThrow();
    HttpAuthenticator door =
        cell.security().isEmpty()
            ? new HttpAuthenticator.Open()
            : new HttpAuthenticator.Plain(self.httpsEndpoint());
    return usual(self.httpEndpoint(), door, cell, local);
  }

  /**
   * Of a secured cell's port for TLS.
   *
   * @param latest the cell of the moment, asked for each request
   */
  public static HttpOptions of(
      ClusterSettings cell, LocalSettings local, MemberTls tls, Supplier<ClusterSettings> latest) {
    return usual(
        cell.node(local.self()).orElseThrow().httpsEndpoint(),
        new HttpAuthenticator.Keyed(tls, latest),
        cell,
        local);
  }

  private static HttpOptions usual(
      Endpoint listen, HttpAuthenticator door, ClusterSettings cell, LocalSettings local) {
    ServedNames names = ServedNames.of(cell, local.httpNames());
    OtherCluster own = new OtherCluster(cell.name(), List.copyOf(names.nodes().values()));
    List<OtherCluster> cells =
        Stream.concat(Stream.of(own), local.otherCells().stream().filter(one -> !one.equals(own)))
            .toList();
    return new HttpOptions(listen, Duration.ofSeconds(5), BuildVersion.text(), door, names, cells);
  }
}
