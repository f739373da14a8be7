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
 * The settings of one of a node's HTTP ports.
 *
 * @param listen the address to listen on
 * @param commandTimeout how long a request waits for its command to be committed in the ledger,
 *     before the outcome is reported as unknown. It is longer than the election of a leader, so
 *     that a command given during an election still succeeds.
 * @param version the version of this build
 * @param door identifies the callers, and decides what they may do
 * @param names the addresses of the cluster's nodes, and the host names under which they answer
 * @param clusters the clusters that the overview page in the browser lists, beginning with this one
 */
public record HttpOptions(
    Endpoint listen,
    Duration commandTimeout,
    String version,
    HttpAuthenticator door,
    ServedNames names,
    List<OtherCluster> clusters) {
  /**
   * The longest command timeout. It stays below the 20 s after which {@link HttpServer} sends its
   * generic timeout response.
   */
  private static final Duration LONGEST = Duration.ofSeconds(15);

  public HttpOptions {
    Invariants.require(
        commandTimeout.isPositive() && commandTimeout.compareTo(LONGEST) <= 0,
        "command timeout in 0..15 s, got: " + commandTimeout);
  }

  /** Returns the options of the plain HTTP port. */
  public static HttpOptions of(ClusterSettings cluster, LocalSettings local) {
    NodeSettings self = cluster.node(local.self()).orElseThrow();
    HttpAuthenticator door =
        cluster.security().isEmpty()
            ? new HttpAuthenticator.Open()
            : new HttpAuthenticator.Plain(self.httpsEndpoint());
    return usual(self.httpEndpoint(), door, cluster, local);
  }

  /**
   * Returns the options of a secured cluster's HTTPS port.
   *
   * @param latest supplies the current settings, and is called for each request
   */
  public static HttpOptions of(
      ClusterSettings cluster,
      LocalSettings local,
      MemberTls tls,
      Supplier<ClusterSettings> latest) {
    return usual(
        cluster.node(local.self()).orElseThrow().httpsEndpoint(),
        new HttpAuthenticator.Keyed(tls, latest),
        cluster,
        local);
  }

  private static HttpOptions usual(
      Endpoint listen, HttpAuthenticator door, ClusterSettings cluster, LocalSettings local) {
    ServedNames names = ServedNames.of(cluster, local.httpNames());
    OtherCluster own = new OtherCluster(cluster.name(), List.copyOf(names.nodes().values()));
    List<OtherCluster> clusters =
        Stream.concat(
                Stream.of(own), local.otherClusters().stream().filter(one -> !one.equals(own)))
            .toList();
    return new HttpOptions(
        listen, Duration.ofSeconds(5), BuildVersion.text(), door, names, clusters);
  }
}
