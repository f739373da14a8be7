package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.PostgresTls;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateCheckTest {
  @ParameterizedTest
  @CsvSource({
    "VERIFY_FULL, , CHANGES",
    "VERIFY_FULL, /etc/ssl/certs/ssl-cert-snakeoil.pem, CHANGES",
    "VERIFY_FULL, server.crt, OBSTACLE",
    "REQUIRE, server.crt, ",
    "REQUIRE, , OBSTACLE",
    "OFFER, server.crt, "
  })
  void aCertificateThatClientsMayVerifyIsNeverReplaced(
      PostgresTls wanted, String certificate, Finding.Kind expected) {
    assertThat(CertificateCheck.of(wanted, Optional.ofNullable(certificate)).map(Finding::kind))
        .isEqualTo(Optional.ofNullable(expected));
  }
}
