package dev.regent.agent.service.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.syntax.TimeValue;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MergedLogTest {
  @Test
  void linesOfAllZonesAreInOrderAndKeepTheirContinuations() {
    Map<String, String> logs =
        Map.of(
            "a",
            "2027-01-01T10:00:00.000Z first\n2027-01-01T05:00:02.000-05:00 third\n",
            "b",
            "2027-01-01 11:00:01.500 CET second\n\tmore\n");

    assertThat(MergedLog.of(new TreeMap<>(logs), TimeValue.WITH_ZONE::read).lines())
        .containsExactly(
            "2027-01-01T10:00:00.000Z a first",
            "2027-01-01T10:00:01.500Z b second",
            "2027-01-01T10:00:01.500Z b \tmore",
            "2027-01-01T10:00:02.000Z a third");
  }
}
