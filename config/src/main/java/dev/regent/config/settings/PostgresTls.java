package dev.regent.config.settings;

/** How data nodes reach each other's PostgreSQL. Nodes in neighbouring modes work together. */
public enum PostgresTls {
  /** The cell has no authority; TLS is what each server's own settings make of it. */
  OFF,
  /** A server without a certificate of its own gets the authority's; nobody insists on TLS. */
  OFFER,
  /** TLS with any certificate, bound to the password that only data nodes know. */
  REQUIRE,
  /** The same, and the certificate is the authority's for that host. */
  VERIFY_FULL
}
