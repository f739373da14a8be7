package dev.regent.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneTest {
  @Test
  void onlyPlainNamesAreZones() {
    assertThat(List.of("eu-west-1a", "1", "DC_2.row3", "nonesuch", "z".repeat(40)))
        .allMatch(name -> Zone.parse(name).isPresent());
    assertThat(List.of("", "none", "NONE", "-a", "a b", "a\n", "z\u00fcrich", "z".repeat(41)))
        .allMatch(name -> Zone.parse(name).isEmpty());
  }

  @Test
  void casePunctuationAndLeadingZerosMakeNoOtherZone() {
    assertThat(List.of("DC-1", "dc1", "dc_01", "d.c.001"))
        .allMatch(name -> new Zone(name).isOtherSpellingOf(new Zone("dc-1")));
    assertThat(List.of("dc-1", "dc-2", "dc-10", "dc-1a"))
        .noneMatch(name -> new Zone(name).isOtherSpellingOf(new Zone("dc-1")));
    assertThat(new Zone("rack-1-11").isOtherSpellingOf(new Zone("rack-11-1"))).isFalse();
  }
}
