package dev.regent.controller.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.Host;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Keeps other web pages from giving commands. A browser sends a page's requests to any address that
 * its user can reach.
 *
 * <ol>
 *   <li>A browser names the site that a command comes from in {@code Origin}. A command from
 *       another site is refused.
 *   <li>With DNS rebinding, a foreign page's name leads to this node, so the page appears to be of
 *       the same site. The host name must therefore be one that an attacker cannot register: an IP
 *       address, a name without a dot, or a name in the configuration.
 *   <li>A program other than a browser may also use any name that resolves to this machine.
 * </ol>
 */
final class OriginCheck {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ServedNames names;

  OriginCheck(ServedNames names) {
    this.names = names;
  }

  /** Returns why a command from this origin is refused, or nothing if it is accepted. */
  CompletionStage<Optional<String>> refusal(HttpRequest request) {
    Optional<String> origin = request.getHeader("Origin").map(HttpHeader::value);
    Optional<Host> host = request.getHeader(Host.class).filter(one -> !one.host().isEmpty());
    if (origin.isPresent() && !isOfThisSite(origin.get(), host)) {
      return done(Optional.of("commands are not accepted from web pages of " + origin.get()));
    }
    // Skip the host check for a program's request that needs no credentials. Otherwise any client
    // could make this node start threads and name lookups.
    boolean isPublic = origin.isEmpty() && RequiredRole.by(request).isEmpty();
    if (isPublic || host.isEmpty() || isSafe(host.get().host())) {
      return done(Optional.empty());
    }
    String name = name(host.get().host());
    return origin.isPresent()
        ? done(Optional.of(foreign(name)))
        : leadsHere(name).thenApply(own -> own ? Optional.empty() : Optional.of(foreign(name)));
  }

  /**
   * Returns whether the origin matches the Host header, or is one of the additional host names in
   * the configuration. Those names are accepted because a proxy can replace the Host header.
   */
  private boolean isOfThisSite(String origin, Optional<Host> host) {
    String site = origin.replaceFirst("^https?://", "").toLowerCase(Locale.ROOT);
    return host.map(HttpHeader::value).filter(own -> own.equalsIgnoreCase(site)).isPresent()
        || names.others().contains(site.replaceFirst(":[0-9]+$", ""));
  }

  private boolean isSafe(akka.http.javadsl.model.Host host) {
    String name = name(host);
    return host.isIPv4()
        || host.isIPv6()
        || !name.contains(".")
        || names.hosts().contains(name)
        || names.others().contains(name);
  }

  /** Returns the name in lowercase, without a trailing dot. */
  private static String name(akka.http.javadsl.model.Host host) {
    return host.address().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /** Returns whether the name resolves to this machine. A lookup that times out counts as no. */
  private CompletionStage<Boolean> leadsHere(String name) {
    return CompletableFuture.supplyAsync(
            () -> names.resolved().test(name), task -> Thread.ofPlatform().daemon().start(task))
        .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static String foreign(String name) {
    return ("commands are not accepted for the host name %s, which another web site could"
            + " control; use an IP address of"
            + " this node, or add the name to regent.node.http-names in its configuration")
        .formatted(name);
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
