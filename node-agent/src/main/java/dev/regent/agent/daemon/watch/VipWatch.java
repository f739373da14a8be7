package dev.regent.agent.daemon.watch;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.Tasks;
import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.WarningCode;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Warns in {@code regent status} if this node's network device would keep it from holding the VIP,
 * whatever its present role, or if the node is the primary and does not hold the VIP.
 */
public final class VipWatch implements Service {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * How long the guard must keep refusing the VIP before a warning is raised. Brief refusals are
   * normal: the previous primary may still have the VIP, or this node's fencing token may just have
   * become invalid.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private final VipSettings vip;
  private final Warnings warnings;
  private final Supplier<MonotonicTime> clock;
  private Optional<Refusal> refusal = Optional.empty();

  public VipWatch(VipSettings vip, Warnings warnings, Supplier<MonotonicTime> clock) {
    this.vip = vip;
    this.warnings = warnings;
    this.clock = clock;
  }

  /** A series of refusals. The primary requests the VIP again with each renewal of its lease. */
  private record Refusal(String reason, MonotonicTime since, MonotonicTime last) {}

  /** Records the guard's answer to a request to add or refresh the VIP. */
  public synchronized void answered(Guard.Answer answer) {
    MonotonicTime now = clock.get();
    refusal =
        switch (answer) {
          case Guard.Answer.Done() -> Optional.empty();
          case Guard.Answer.Refused(String reason) ->
              Optional.of(new Refusal(reason, current(now).map(Refusal::since).orElse(now), now));
        };
  }

  /** Updates the warning once. */
  synchronized void look() {
    warnings.set(WarningCode.VIP, deviceProblem().or(() -> lasting(clock.get())));
  }

  @Override
  public void start(Tasks tasks) {
    tasks.every("vip-watch", INTERVAL, this::look);
  }

  private Optional<String> deviceProblem() {
    try {
      NetworkInterface device = NetworkInterface.getByName(vip.device());
      if (device == null) {
        return unfit("there is no network device %s; create it, or name another in vip.device");
      }
      return device.isUp() ? Optional.empty() : unfit("its network device %s is down");
    } catch (SocketException unknown) {
      return unfit("its network device %s cannot be checked")
          .map(text -> text + ": " + unknown.getMessage());
    }
  }

  private Optional<String> unfit(String why) {
    return Optional.of(
        "this node cannot hold the VIP " + vip.text() + ": " + why.formatted(vip.device()));
  }

  private Optional<String> lasting(MonotonicTime now) {
    return current(now)
        .filter(it -> it.last().since(it.since()).compareTo(PATIENCE) >= 0)
        .map(it -> "this node is the primary, but does not have the VIP: " + it.reason());
  }

  /**
   * Returns the current series of refusals, or empty if the last refusal is old, which means that
   * this node has stopped requesting the VIP.
   */
  private Optional<Refusal> current(MonotonicTime now) {
    return refusal.filter(it -> now.since(it.last()).compareTo(PATIENCE) < 0);
  }
}
