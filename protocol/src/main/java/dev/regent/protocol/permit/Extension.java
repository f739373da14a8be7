package dev.regent.protocol.permit;

import dev.regent.protocol.MonotonicTime;

/**
 * The latest extension of a lease grant under a {@link Permit}. Issuing the permit counts as the
 * first extension.
 */
public record Extension(PermitTerms terms, MonotonicTime at) {
  /**
   * Returns the time at which the extended grant expires. Until then, the voter must not grant the
   * lease to another token.
   */
  public MonotonicTime until() {
    return at.plus(terms.ttl());
  }
}
