package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A check script promotes, and the address becomes Regent's VIP. */
@Tag("moving")
class KeepalivedToVipTest extends PromotingKeepalived {
  /** Longer than the address would live if Regent did not refresh it. */
  private static final Duration LIFETIME = Duration.ofSeconds(3);

  @Override
  protected void start(Path directory) throws IOException {
    startPair(directory, Keepalived.CHECKING, Keepalived.TRACKING);
    configure("mode = protection\n" + VIP_SETTING, SOCKET_SETTING);
  }

  @Test
  @Order(14)
  void regentKeepsTheAddressWithoutKeepalived() {
    keepalived.kill();
    Await.pass(LIFETIME);
    assertThat(hasVip(A)).isTrue();
  }

  @Test
  @Order(41)
  void theReleaseHasRemovedTheAddress() {
    assertThat(dataNodes).noneMatch(this::hasVip);
  }
}
