package dev.regent.agent.engine.postgres.layout;

import dev.regent.controller.tls.Authority;
import java.util.List;
import java.util.stream.Collectors;

/** The cluster's certificate authority, and the second one that is valid during a rotation. */
public final class Authorities {
  private volatile List<Authority> trusted;

  /** Trusts these authorities. The first one is used for signing. */
  public Authorities(List<Authority> trusted) {
    this.trusted = List.copyOf(trusted);
  }

  public void use(Authorities next) {
    trusted = next.trusted;
  }

  public Authority current() {
    return trusted.getFirst();
  }

  public List<Authority> trusted() {
    return trusted;
  }

  /** Returns the certificates of all trusted authorities, in PEM. */
  public String certificates() {
    return trusted.stream().map(Authority::certificate).collect(Collectors.joining());
  }

  public boolean hasSigned(String text, String signature) {
    return trusted.stream().anyMatch(authority -> authority.hasSigned(text, signature));
  }
}
