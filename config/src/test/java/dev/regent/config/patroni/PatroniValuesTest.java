package dev.regent.config.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.patroni.PatroniValues.SynchronousMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PatroniValuesTest {
  @ParameterizedTest
  @CsvSource({
    "True, true, ON",
    "ON, true, ON",
    "yes, true, ON",
    "1, true, ON",
    "False, false, OFF",
    "off, false, OFF",
    "No, false, OFF",
    "0, false, OFF",
    "Quorum, , QUORUM",
    "t, , ",
    "2, , ",
    "1.0, , ",
    "' true', , "
  })
  void readsBooleansAndModes(String text, @Nullable Boolean value, @Nullable SynchronousMode mode) {
    assertThat(PatroniValues.parseBoolean(text)).isEqualTo(Optional.ofNullable(value));
    assertThat(PatroniValues.parseSynchronousMode(text)).isEqualTo(Optional.ofNullable(mode));
  }

  /** The expected values are the results of {@code parse_int} in Patroni 4.1. */
  @ParameterizedTest
  @CsvSource({
    "'7', 7, 7, 7",
    "' 7 ', 7, 7, 7",
    "'+7', 7, 7, 7",
    "'-1', -1, -1, -1",
    "'0', 0, 0, 0",
    "'010', 8, 8, 8",
    "'08', , ,",
    "'0x1F', 31, 31, 31",
    "'-0x10', -16, -16, -16",
    "'0X1F', , ,",
    "'2.5', 2, 2, 2",
    "'3.5', 4, 4, 4",
    "'.5', 0, 0, 0",
    "'-.5', , ,",
    "'1e3', 1000, 1000, 1000",
    "'1.', , ,",
    "'1_000', , ,",
    "'True', , ,",
    "'', , ,",
    "'1MB', , 1048576,",
    "'1 kB', , 1024,",
    "'1.5GB', , 1610612736,",
    "'0.0001GB', , 0,",
    "'1mb', , ,",
    "'30min', , , 1800",
    "'1.5h', , , 5400",
    "'1500ms', , , 2",
    "'0.01d', , , 0",
    "'5s', , , 5",
  })
  void readsIntegers(
      String text, @Nullable Long plain, @Nullable Long bytes, @Nullable Long seconds) {
    assertThat(PatroniValues.parseInteger(text)).isEqualTo(Optional.ofNullable(plain));
    assertThat(PatroniValues.parseBytes(text)).isEqualTo(Optional.ofNullable(bytes));
    assertThat(PatroniValues.parseSeconds(text)).isEqualTo(Optional.ofNullable(seconds));
  }

  @ParameterizedTest
  @ValueSource(strings = {"9223372036854775808", "1e999999999", "1e300TB", "9999999999TB"})
  void refusesNumbersThatDoNotFit(String text) {
    assertThat(PatroniValues.parseBytes(text)).isEmpty();
  }
}
