package dev.regent.protocol.permit;

import dev.regent.protocol.MonotonicTime;

/** The latest use of a permit. Issuing it counts as its first use. */
public record Extension(PermitTerms terms, MonotonicTime at) {
  /** Returns the time before which the voter must not grant another token. */
  public MonotonicTime until() {
    return at.plus(terms.ttl());
  }
}
