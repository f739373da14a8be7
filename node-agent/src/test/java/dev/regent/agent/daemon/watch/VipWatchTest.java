package dev.regent.agent.daemon.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.guard.Guard.Answer;
import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.NodeReport.Warning;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class VipWatchTest {
  private static final Duration RENEWAL = Duration.ofSeconds(1);
  private static final Answer IN_USE = new Answer.Refused("in use by 02:00:00:00:00:01");

  private final AtomicReference<MonotonicTime> clock = new AtomicReference<>(new MonotonicTime(0));
  private final Warnings warnings = new Warnings();
  private final VipWatch watch = on("lo");

  @Test
  void saysBeforehandThatTheDeviceIsMissing() {
    on("regent-none").look();

    assertThat(warnings.now())
        .containsExactly(
            new Warning(
                "vip",
                "this node cannot hold the VIP 192.0.2.7/24: there is no network device"
                    + " regent-none; create it, or name another in vip.device"));

    watch.look();
    assertThat(warnings.now()).isEmpty();
  }

  @Test
  void saysWhyThePrimaryHasNoVipOnceThatLasts() {
    refuse(3);
    assertThat(warnings.now()).as("a former holder may still have it").isEmpty();

    refuse(3);
    assertThat(warnings.now()).singleElement().asString().contains("in use by 02:00");

    watch.answered(new Answer.Done());
    watch.look();
    assertThat(warnings.now()).isEmpty();
  }

  @Test
  void saysNothingMoreOnceTheNodeIsNotToHoldIt() {
    refuse(6);

    clock.updateAndGet(now -> now.plus(RENEWAL.multipliedBy(5)));
    watch.look();

    assertThat(warnings.now()).isEmpty();
  }

  private void refuse(int times) {
    for (int time = 0; time < times; time++) {
      clock.updateAndGet(now -> now.plus(RENEWAL));
      watch.answered(IN_USE);
    }
    watch.look();
  }

  private VipWatch on(String device) {
    return new VipWatch(VipSettings.of("192.0.2.7/24", device), warnings, clock::get);
  }
}
