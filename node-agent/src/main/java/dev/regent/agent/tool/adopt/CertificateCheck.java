package dev.regent.agent.tool.adopt;

import dev.regent.config.settings.PostgresTls;
import java.util.Optional;

/** Compares a running server's certificate with what {@code postgres-tls} needs. */
final class CertificateCheck {
  /** Debian's placeholder, which no client can verify. */
  private static final String PLACEHOLDER = "/etc/ssl/certs/ssl-cert-snakeoil.pem";

  private CertificateCheck() {}

  /**
   * Returns what the takeover changes, or what prevents it.
   *
   * @param certificate the file that the server presents, or empty if TLS is off
   */
  static Optional<Finding> of(PostgresTls wanted, Optional<String> certificate) {
    return switch (wanted) {
      case OFF, OFFER -> Optional.empty();
      case REQUIRE ->
          Optional.of(
                  Finding.obstacle("postgres-tls is require, but this server has TLS off")
                      .endedBy("set ssl = on, or postgres-tls = verify-full on all nodes"))
              .filter(_ -> certificate.isEmpty());
      case VERIFY_FULL ->
          Optional.of(
              certificate
                  .filter(file -> !file.equals(PLACEHOLDER))
                  .map(CertificateCheck::replaced)
                  .orElse(Finding.changes("it gets a certificate from the cluster's authority")));
    };
  }

  private static Finding replaced(String file) {
    return Finding.obstacle(
            "postgres-tls = verify-full would replace %s, which clients may verify".formatted(file))
        .endedBy("to keep it, set postgres-tls = require on all nodes; otherwise set ssl = off");
  }
}
