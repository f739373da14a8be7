package dev.regent.config.settings;

/** How data nodes use TLS to each other's PostgreSQL. Nodes in adjacent modes work together. */
public enum PostgresTls {
  /** The cluster has no certificate authority, and each server's own settings decide about TLS. */
  OFF,
  /**
   * A server without its own certificate gets one from the cluster's authority. TLS is optional.
   */
  OFFER,
  /**
   * TLS is required. Any certificate is accepted, and channel binding ties it to the password that
   * only data nodes know.
   */
  REQUIRE,
  /** As {@link #REQUIRE}, and the cluster's authority must have issued the host's certificate. */
  VERIFY_FULL
}
