package dev.regent.agent.daemon;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.guard.Guard;
import dev.regent.config.settings.VipSettings;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.WarningCode;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Says in {@code status} why this node could not hold the VIP if it became the primary's, or why it
 * does not though it is.
 */
final class VipWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A former holder may have it for a while, and a token may end while it is asked for. */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private final VipSettings vip;
  private final Warnings warnings;
  private final Supplier<MonotonicTime> clock;
  private Optional<Refusal> refusal = Optional.empty();

  VipWatch(VipSettings vip, Warnings warnings, Supplier<MonotonicTime> clock) {
    this.vip = vip;
    this.warnings = warnings;
    this.clock = clock;
  }

  /** A holder asks for the VIP again with each renewal of its lease. */
  private record Refusal(String reason, MonotonicTime since, MonotonicTime last) {}

  /** What the guard answered when it was to add the VIP or to refresh it. */
  synchronized void answered(Guard.Answer answer) {
    MonotonicTime now = clock.get();
    refusal =
        switch (answer) {
          case Guard.Answer.Done() -> Optional.empty();
          case Guard.Answer.Refused(String reason) ->
              Optional.of(new Refusal(reason, current(now).map(Refusal::since).orElse(now), now));
        };
  }

  /** Looks now. */
  synchronized void look() {
    warnings.set(WarningCode.VIP, deviceProblem().or(() -> lasting(clock.get())));
  }

  /** Looks from time to time until the thread is interrupted. */
  Thread start() {
    return Periodic.start("vip-watch", INTERVAL, this::look);
  }

  private Optional<String> deviceProblem() {
    try {
      NetworkInterface device = NetworkInterface.getByName(vip.device());
      if (device == null) {
        return unfit("there is no network device %s; create it, or name another in vip.device");
      }
      return device.isUp() ? Optional.empty() : unfit("its network device %s is down");
    } catch (SocketException unknown) {
      return unfit("its network device %s cannot be checked: " + unknown.getMessage());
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

  /** One that is not repeated is over: the node is to hold the VIP no more. */
  private Optional<Refusal> current(MonotonicTime now) {
    return refusal.filter(it -> now.since(it.last()).compareTo(PATIENCE) < 0);
  }
}
