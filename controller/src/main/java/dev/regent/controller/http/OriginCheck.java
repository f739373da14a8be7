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
 * Keeps web pages from giving commands: a browser carries what a page asks for to every address
 * that its user can reach.
 *
 * <ol>
 *   <li>A browser says from which site a command comes ({@code Origin}): another one's is refused.
 *   <li>A page whose own name leads here by now (DNS rebinding) is of the same site, so the name
 *       itself has to be one that no stranger can have: an address, a name without a dot, or one
 *       that the configuration knows.
 *   <li>A program that is no browser may use every name by which this machine knows itself.
 * </ol>
 */
final class OriginCheck {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ServedNames names;

  OriginCheck(ServedNames names) {
    this.names = names;
  }

  /** Why a command is not taken from there; empty when it is. */
  CompletionStage<Optional<String>> refusal(HttpRequest request) {
    Optional<String> origin = request.getHeader("Origin").map(HttpHeader::value);
    Optional<Host> host = request.getHeader(Host.class).filter(one -> !one.host().isEmpty());
    if (origin.isPresent() && !isOfThisSite(origin.get(), host)) {
      return done(Optional.of("commands are not accepted from web pages of " + origin.get()));
    }
    // A program without credentials must not be able to start threads and name lookups.
    boolean isPublic = origin.isEmpty() && RequiredRole.by(request).isEmpty();
    if (isPublic || host.isEmpty() || isSafe(host.get().host())) {
      return done(Optional.empty());
    }
    String name = name(host.get().host());
    return origin.isPresent()
        ? done(Optional.of(foreign(name)))
        : leadsHere(name).thenApply(own -> own ? Optional.empty() : Optional.of(foreign(name)));
  }

  /** Also when a proxy that the configuration names has put its own name into the request. */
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

  /** In small letters, without the dot that may end a full name. */
  private static String name(akka.http.javadsl.model.Host host) {
    return host.address().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /** A name server that does not answer says nothing in its favour. */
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
