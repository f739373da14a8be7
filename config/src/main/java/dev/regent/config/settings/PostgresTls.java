package dev.regent.config.settings;

/**
 * How data nodes use TLS when they connect to each other's PostgreSQL. Two nodes with different
 * modes can still connect if those modes are adjacent in this list.
 */
public enum PostgresTls {
  /** The cluster has no certificate authority, and each server's own settings decide about TLS. */
  OFF,
  /**
   * A server without its own certificate gets one from the cluster's authority. TLS is optional.
   */
  OFFER,
  /**
   * TLS is required, and any server certificate is accepted. Channel binding authenticates the
   * server instead, through the password that only data nodes know.
   */
  REQUIRE,
  /** As {@link #REQUIRE}, and the cluster's authority must have issued the host's certificate. */
  VERIFY_FULL;

  /** Returns whether connections between the nodes refuse a server without TLS. */
  public boolean isRequired() {
    return this == REQUIRE || this == VERIFY_FULL;
  }
}
