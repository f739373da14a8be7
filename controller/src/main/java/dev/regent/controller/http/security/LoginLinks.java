package dev.regent.controller.http.security;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.controller.http.request.Caller;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The single-use codes in the login links that {@code regent ui} creates, and the browser sessions
 * for which the codes are exchanged (C5). Both exist only in this node's memory. A link's issuer is
 * the caller that asked for it, and the session gives access only while the issuer's credentials
 * remain valid.
 */
public final class LoginLinks {
  public static final Duration LINK_LIFETIME = Duration.ofMinutes(5);
  static final Duration SESSION_LIFETIME = Duration.ofHours(8);
  private static final int MOST = 256;
  private static final int SECRET_BYTES = 16;

  private final LongSupplier nanos;
  private final SequencedMap<String, Grant> links = new LinkedHashMap<>();
  private final SequencedMap<String, Grant> sessions = new LinkedHashMap<>();

  /**
   * A link or a session.
   *
   * @param issuer authenticates the issuer's credentials again on each call, and returns the result
   * @param owner the issuer as it was authenticated when it asked for the link
   */
  private record Grant(Supplier<Caller> issuer, Caller owner, AccessRole role, long since) {}

  public LoginLinks(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Returns a new code.
   *
   * @param issuer checks the issuer's credentials again each time that it is asked
   * @param role the highest role of the session; it never exceeds the issuer's
   */
  public synchronized String issue(Supplier<Caller> issuer, AccessRole role) {
    return add(links, LINK_LIFETIME, new Grant(issuer, issuer.get(), role, nanos.getAsLong()));
  }

  /** Exchanges a code, which can be used only once, for the token of a new session. */
  public synchronized Optional<String> redeem(String code) {
    return Optional.ofNullable(links.remove(AccessToken.digest(code)))
        .filter(grant -> isWithin(grant, LINK_LIFETIME))
        .map(grant -> add(sessions, SESSION_LIFETIME, grant));
  }

  /** Returns the user of the session whose token has this digest. */
  public synchronized Optional<Caller> caller(String digest) {
    return Optional.ofNullable(sessions.get(digest))
        .filter(grant -> isWithin(grant, SESSION_LIFETIME))
        .flatMap(grant -> {
          Caller issuer = grant.issuer().get();
          return issuer
              .role()
              .map(role ->
                  new Caller(
                      Optional.of(Collections.min(List.of(role, grant.role()))),
                      issuer.proof().map("a link from "::concat)));
        });
  }

  private boolean isWithin(Grant grant, Duration lifetime) {
    return nanos.getAsLong() - grant.since() < lifetime.toNanos();
  }

  private String add(SequencedMap<String, Grant> grants, Duration lifetime, Grant grant) {
    grants.values().removeIf(old -> !isWithin(old, lifetime));
    String secret = newSecret();
    grants.put(AccessToken.digest(secret), grant);
    if (grants.size() > MOST) {
      makeRoom(grants.values(), grant.owner());
    }
    return secret;
  }

  /**
   * Removes the oldest of the links or sessions that belong to the issuer with the most of them.
   * Issuers whose role is higher than that of {@code asking} are not considered.
   */
  private static void makeRoom(Collection<Grant> grants, Caller asking) {
    Map<Caller, Long> counts =
        grants.stream()
            .map(Grant::owner)
            .filter(owner -> asking.may(owner.role()))
            .collect(Collectors.groupingBy(owner -> owner, Collectors.counting()));
    long most = Collections.max(counts.values());
    grants.remove(
        grants.stream()
            .filter(grant -> counts.getOrDefault(grant.owner(), 0L) == most)
            .findFirst()
            .orElseThrow());
  }

  /** Returns 128 random bits, in hexadecimal. */
  public static String newSecret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
