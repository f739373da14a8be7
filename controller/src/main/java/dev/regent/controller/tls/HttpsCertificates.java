package dev.regent.controller.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The certificates that browsers and other clients see on a node's HTTPS port.
 *
 * <p>A client that connects to the node's configured host always gets a certificate for the node's
 * own key. The command line recognizes the node by that key, regardless of the certificate's dates.
 * If a certificate cannot be read or issued, the previous one stays in use.
 */
public final class HttpsCertificates {
  private static final int DAYS = 90;
  private static final Duration NOTICE = Duration.ofDays(30);

  private final MemberTls tls;
  private Sources sources;
  private KeyWithChain own;
  private Optional<KeyWithChain> given = Optional.empty();
  private List<KeyWithChain> shown = List.of();

  /**
   * Where the certificates come from.
   *
   * @param issued the file for the certificate that the authority issues
   * @param names the names in that certificate
   * @param given the operator's certificate file
   * @param outside the host names for which the operator's certificate is presented even if it is
   *     for a key other than the node's own
   */
  public record Sources(
      Optional<Authority> authority,
      Path issued,
      List<String> names,
      Optional<Path> given,
      List<String> outside) {}

  /** Until the first {@link #refresh}, the node presents its self-signed certificate. */
  public HttpsCertificates(MemberTls tls, Sources sources) {
    this.tls = tls;
    this.sources = sources;
    this.own = KeyWithChain.of(tls.own());
  }

  /**
   * Sets the self-signed certificate that a node without an authority presents from the next
   * refresh on.
   */
  public void useSelfSigned(MemberKey corrected) {
    own = KeyWithChain.of(corrected);
  }

  /** From the next refresh on, the certificate comes from this authority. */
  public void use(Optional<Authority> authority) {
    sources =
        new Sources(
            authority, sources.issued(), sources.names(), sources.given(), sources.outside());
  }

  /** Changes the node's key, and presents it with a new certificate. */
  public void use(MemberKey key, Instant now) throws IOException {
    own =
        sources.authority().isPresent()
            ? sources.authority().get().issue(sources.issued(), sources.names(), key, DAYS)
            : KeyWithChain.of(key);
    given = given.filter(one -> !isForOwnKey(one));
    tls.use(key);
    var _ = refresh(now);
  }

  /** Renews and rereads the certificates, which may take seconds, and returns any problem. */
  public Optional<String> refresh(Instant now) {
    Optional<String> ofAuthority = sources.authority().flatMap(authority -> renew(authority, now));
    Optional<String> ofFile = sources.given().flatMap(file -> read(file, now));
    List<KeyWithChain> next =
        List.of(given.filter(this::isForOwnKey).orElse(own), given.orElse(own));
    if (!next.equals(shown)) {
      shown = next;
      Map<String, KeyWithChain> byName = new TreeMap<>();
      sources.outside().forEach(name -> byName.put(name.toLowerCase(Locale.ROOT), next.getLast()));
      tls.show(new NodeKeyManager(next.getFirst(), byName));
    }
    return ofFile.or(() -> ofAuthority);
  }

  private boolean isForOwnKey(KeyWithChain key) {
    return key.secret().equals(tls.own().secret());
  }

  private Optional<String> renew(Authority authority, Instant now) {
    try {
      Optional<KeyWithChain> good = kept(authority).filter(key -> key.lasts(now, NOTICE));
      own =
          good.isPresent()
              ? good.get()
              : authority.issue(sources.issued(), sources.names(), tls.own(), DAYS);
      return Optional.empty();
    } catch (IOException failed) {
      return Optional.of("%s is not renewed: %s".formatted(sources.issued(), failed.getMessage()));
    }
  }

  private Optional<KeyWithChain> kept(Authority authority) {
    try {
      String text = Files.readString(sources.issued());
      return authority.isIssued(text, sources.names())
          ? Optional.of(KeyWithChain.parse(text, tls.own()))
          : Optional.empty();
    } catch (IOException missingDamagedOrOfAnEarlierKey) {
      return Optional.empty();
    }
  }

  private Optional<String> read(Path file, Instant now) {
    try {
      KeyWithChain key =
          KeyWithChain.parse(Files.readString(file, StandardCharsets.ISO_8859_1), tls.own());
      given = Optional.of(key);
      if (!isForOwnKey(key) && sources.outside().isEmpty()) {
        return Optional.of(
            file + " is never presented to clients; add its name to regent.node.http-names");
      }
      return key.lasts(now, NOTICE)
          ? Optional.empty()
          : Optional.of(
              "%s expires %s, or is not valid yet; install a new certificate"
                  .formatted(file, key.end()));
    } catch (IOException unusable) {
      return Optional.of(
          "%s cannot be used, so the last certificate stays: %s"
              .formatted(file, unusable.getMessage()));
    }
  }
}
