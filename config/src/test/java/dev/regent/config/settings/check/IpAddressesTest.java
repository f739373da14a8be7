package dev.regent.config.settings.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.PgBouncer;
import dev.regent.protocol.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IpAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "2001:0DB8:0:0:0:0:0:0011, 2001:db8::11",
    "0:0:0:0:0:0:0:1, ::1",
    "2001:db8:0:0:0:0:0:0, 2001:db8::",
    "2001:db8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
    "2001:0:0:1:0:0:0:1, 2001:0:0:1::1",
    "2001:db8:0:0:1:0:0:1, 2001:db8::1:0:0:1",
    "10:0:10:0:0:100:1:1, 10:0:10::100:1:1",
    "10.0.0.1, 10.0.0.1",
    "DB1.example.org, DB1.example.org"
  })
  void eachAddressHasOneText(String written, String expected) {
    assertThat(IpAddresses.normalize(written)).isEqualTo(expected);
  }

  @Test
  void anIpv6AddressWithAPortNeedsBrackets() {
    Endpoint endpoint = PgBouncer.parse("[2001:db8::1]:6432/app").orElseThrow().endpoint();

    assertThat(endpoint.host()).isEqualTo("2001:db8::1");
    assertThat(endpoint).hasToString("[2001:db8::1]:6432");
    assertThat(PgBouncer.parse("2001:db8::1:6432")).isEmpty();
  }
}
