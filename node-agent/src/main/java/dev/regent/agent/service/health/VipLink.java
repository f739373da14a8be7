package dev.regent.agent.service.health;

import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/** Notices when clients cannot reach the VIP on this node, because its device's link is down. */
final class VipLink {
  /**
   * How long the link must stay down. A standby reports its own link only every 5 s, and a failed
   * switch, which takes both links down, must not cause a switchover.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  private Optional<MonotonicTime> downSince = Optional.empty();
  private boolean isLost;

  void check(Optional<VipSettings> settings, MonotonicTime now) {
    Optional<VirtualAddress> vip =
        settings.map(one -> new VirtualAddress(one.addresses().getFirst(), one.device()));
    downSince = vip.filter(one -> !one.hasLink()).map(_ -> downSince.orElse(now));
    isLost = downSince.filter(since -> now.isAtLeast(since.plus(PATIENCE))).isPresent();
  }

  boolean isLost() {
    return isLost;
  }
}
