package dev.regent.controller.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.TlsSessionInfo;
import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.http.request.Caller;
import dev.regent.controller.http.security.LoginLinks;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Scheduled;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Identifies the callers on one of a node's HTTP ports, and decides what they may do. */
public sealed interface HttpAuthenticator {
  /** The plain HTTP port of an open cluster, on which every caller may do everything. */
  record Open() implements HttpAuthenticator {}

  /**
   * The plain HTTP port of a secured cluster, on which no caller is authenticated.
   *
   * @param commands the HTTPS address for the requests that need a role
   */
  record Plain(Endpoint commands) implements HttpAuthenticator {}

  /**
   * The HTTPS port of a secured cluster. A caller authenticates with an API token, a client
   * certificate, or the TLS key of a node, which root can read on that node.
   *
   * @param cluster supplies the current settings with the tokens and keys. A caller with a data
   *     node's key may do everything, and one with a witness's key may only read.
   * @param links the browser sessions of {@code regent ui}, whose tokens are accepted too
   */
  record Keyed(MemberTls tls, Supplier<ClusterSettings> cluster, LoginLinks links)
      implements HttpAuthenticator {
    private static final String BEARER = "bearer ";

    public Keyed(MemberTls tls, Supplier<ClusterSettings> cluster) {
      this(tls, cluster, new LoginLinks(System::nanoTime));
    }

    private Caller known(HttpRequest request) {
      return bearer(request).flatMap(links::caller).orElseGet(() -> listed(request));
    }

    /**
     * Looks up the request's node key, client certificate and API token in the cluster's settings,
     * and returns the caller for the credential with the highest role. The token of a browser
     * session does not count here.
     */
    Caller listed(HttpRequest request) {
      return Stream.of(byKey(request), byCertificate(request), byToken(request))
          .flatMap(Optional::stream)
          .max(Comparator.comparing(caller -> caller.role().orElseThrow()))
          .orElse(Caller.NOBODY);
    }

    private Optional<Caller> byKey(HttpRequest request) {
      return request
          .getHeader(TlsSessionInfo.class)
          .flatMap(info -> tls.caller(info.getSession()))
          .map(node ->
              caller(
                  cluster.get().isDataNode(node) ? AccessRole.ADMIN : AccessRole.READER,
                  "the key of " + node));
    }

    private Optional<Caller> byToken(HttpRequest request) {
      return bearer(request)
          .flatMap(digest -> holder(ClusterSecurity::tokens, digest, "the token of "));
    }

    private static Optional<String> bearer(HttpRequest request) {
      return request
          .getHeader("Authorization")
          .map(HttpHeader::value)
          .filter(value -> value.toLowerCase(Locale.ROOT).startsWith(BEARER))
          .map(value -> AccessToken.digest(value.substring(BEARER.length()).strip()));
    }

    private Optional<Caller> byCertificate(HttpRequest request) {
      return request
          .getHeader(TlsSessionInfo.class)
          .flatMap(info -> MemberTls.shown(info.getSession()))
          .flatMap(key -> holder(ClusterSecurity::clients, key.hex(), "the certificate of "));
    }

    private Optional<Caller> holder(
        Function<ClusterSecurity, Map<String, AccessToken>> list, String digest, String proof) {
      return cluster.get().security().map(list).orElse(Map.of()).entrySet().stream()
          .filter(known -> known.getValue().digest().equals(digest))
          .filter(known -> known.getValue().isValidAt(Instant.now()))
          .findFirst()
          .map(known -> caller(known.getValue().role(), proof + known.getKey()));
    }

    private static Caller caller(AccessRole role, String proof) {
      return new Caller(Optional.of(role), Optional.of(proof));
    }
  }

  /** Returns the caller of a request. */
  default Caller caller(HttpRequest request) {
    return switch (this) {
      case Open _ -> new Caller(Optional.of(AccessRole.ADMIN), Optional.empty());
      case Plain _ -> Caller.NOBODY;
      case Keyed keyed -> keyed.known(request);
    };
  }

  /**
   * Returns the refusal for a caller that may not give all of these commands, or nothing if it may.
   *
   * @param voter this node's voter, which knows the scheduled commands
   */
  default Optional<HttpResponse> refusal(
      Caller caller, List<Command> commands, Optional<VoterState> voter) {
    List<Scheduled> scheduled =
        voter.flatMap(it -> it.replica().state()).map(DatabaseState::scheduled).orElse(List.of());
    return commands.stream()
        .filter(command -> !caller.may(Optional.of(RequiredRole.by(command, scheduled))))
        .findFirst()
        .map(command ->
            command instanceof Command.Cancel cancel
                    && scheduled.stream()
                        .noneMatch(one -> one.operation().equals(cancel.operation()))
                ? Reply.error(
                    404,
                    "unknown",
                    "this node knows of no scheduled operation %s; see regent status"
                        .formatted(cancel.operation()))
                : refusal(caller, RequiredRole.by(command, scheduled)));
  }

  /** Returns the response for a caller that lacks the role {@code needed}. */
  default HttpResponse refusal(Caller caller, AccessRole needed) {
    String role = needed.name().toLowerCase(Locale.ROOT);
    return switch (this) {
      case Open _ -> throw new IllegalStateException("everybody may do everything here");
      case Plain(var commands) ->
          forbidden(
              403,
              "the cluster is secured, so this port serves only health checks and metrics; the rest"
                  + " is"
                  + " at https://%s, for root on a cluster node and for clients with an API token"
                      .formatted(commands));
      case Keyed _ ->
          caller
              .proof()
              .map(proof ->
                  forbidden(
                      403,
                      ("%s is not enough for this request, which requires the role %s; run it as"
                              + " root on a data node, or use an API token with that role")
                          .formatted(proof, role)))
              .orElseGet(() ->
                  forbidden(
                          401,
                          "the request has no node key and no valid API token; run it"
                              + " as root on a node"
                              + " of the cluster, or use a token with the role "
                              + role)
                      .addHeader(RawHeader.create("WWW-Authenticate", "Bearer")));
    };
  }

  private static HttpResponse forbidden(int status, String message) {
    return Reply.error(status, "forbidden", message);
  }
}
