package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DistanceCheckTest {
  @ParameterizedTest
  @CsvSource({
    "25, OK, suit up to 25 ms",
    "40, LOOK, regent.profile = fast on every node",
    "150, LOOK, regent.profile = relaxed on every node",
    "151, LOOK, use a nearer machine"
  })
  void aNodeThatIsTooFarForLanGetsTheShortestProfileThatSuits(
      int millis, Diagnosis.Level level, String end) {
    Diagnosis found =
        DistanceCheck.judge(
            new NodeId("w"), Duration.ofMillis(millis), Profile.LAN.election().longestRoundTrip());

    assertThat(found.level()).isEqualTo(level);
    assertThat(found.text()).startsWith(millis + " ms to w").endsWith(end);
  }
}
