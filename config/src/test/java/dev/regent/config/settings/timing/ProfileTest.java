package dev.regent.config.settings.timing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProfileName;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProfileTest {

  @ParameterizedTest
  @EnumSource(ProfileName.class)
  void aNodeKeepsItsClockRateBoundAndItsRestartTimings(ProfileName name) {
    Duration second = Duration.ofSeconds(1);
    Profile file =
        new Profile(
            Profile.FAST.lease().allowingFor(LeaseTimingRules.HIGHEST_CLOCK_RATE_BOUND),
            Profile.FAST.election(),
            new RoleTimings(second, second, Duration.ofMinutes(5), second, second));

    Profile next = file.overriddenBy(name);

    assertThat(next.lease().ttl()).isEqualTo(Profile.of(name).lease().ttl());
    assertThat(next.lease().clockRateBound()).isEqualTo(LeaseTimingRules.HIGHEST_CLOCK_RATE_BOUND);
    assertThat(next.roles().restartDeadline()).isEqualTo(Duration.ofMinutes(5));
    assertThat(next.roles().restartFirst()).isEqualTo(second);
    assertThat(Profile.DEFAULT.overriddenBy(name)).isEqualTo(Profile.of(name));
  }
}
