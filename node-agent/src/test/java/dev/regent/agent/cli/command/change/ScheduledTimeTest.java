package dev.regent.agent.cli.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduledTimeTest {
  @ParameterizedTest
  @CsvSource({
    "23:00,2027-03-27T22:00:00Z",
    "04:00,2027-03-28T02:00:00Z",
    "2027-07-01 02:00,2027-07-01T00:00:00Z",
    "2027-07-01T02:00-05:00,2027-07-01T07:00:00Z",
    "25:00,none",
    "2027-02-30T02:00,none",
    "soon,none"
  })
  void isReadOnTheEveOfSummerTime(String typed, String meant) {
    var now = ZonedDateTime.parse("2027-03-27T20:00+01:00[Europe/Berlin]");

    assertThat(ScheduledTime.parse(typed, now).map(Object::toString).orElse("none"))
        .isEqualTo(meant);
  }
}
