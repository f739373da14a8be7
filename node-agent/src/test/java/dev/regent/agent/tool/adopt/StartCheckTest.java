package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"*|false", "localhost, 0.0.0.0|false", "localhost,10.0.0.1|true", "''|true"})
  void aRestrictedListOfAddressesIsNotWidenedByDefault(String addresses, boolean isRefused) {
    assertThat(StartCheck.ofListenAddresses(addresses).isPresent()).isEqualTo(isRefused);
  }
}
