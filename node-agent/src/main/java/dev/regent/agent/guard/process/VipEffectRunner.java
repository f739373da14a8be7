package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings.VipSettings;
import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.GuardRules;
import dev.regent.agent.linux.address.AdvanceProbe;
import dev.regent.agent.linux.address.DuplicateAddressProbe;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.linux.clock.BootClock;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds and drops the VIP (P1). Drops run on their own thread, so that they never wait for an
 * addition that is still probing for a duplicate address.
 */
final class VipEffectRunner {
  private final List<VirtualAddress> vip;
  private final AdvanceProbe probe;
  private final GuardLoop loop;
  private final BootClock clock;
  private final GuardLog log;
  private final Map<VirtualAddress, Worker> refusers = new HashMap<>();
  private final Worker adds = new Worker("vip-add");
  private final Worker drops = Worker.urgent("vip-drop");

  VipEffectRunner(Optional<VipSettings> settings, GuardLoop loop, BootClock clock, GuardLog log) {
    this.vip =
        settings.stream()
            .flatMap(one ->
                one.addresses().stream().map(address -> new VirtualAddress(address, one.device())))
            .toList();
    this.probe = new AdvanceProbe(vip, clock::now);
    this.loop = loop;
    this.clock = clock;
    this.log = log;
    for (VirtualAddress address : vip) {
      Worker refuser = new Worker("vip-refuse");
      refuser.begin(() -> address.refuseConnections(this::untold, Runnable::run));
      refusers.put(address, refuser);
    }
    if (!vip.isEmpty()) {
      drops.begin(this::rehearse);
    }
  }

  /**
   * Starts to check that no other machine has the addresses. It is called when a promotion begins.
   */
  void prepare() {
    adds.begin(probe::run);
  }

  void begin(GuardEffect.VipChange change) {
    switch (change) {
      case GuardEffect.AddVip add -> adds.begin(() -> end(change, add(add)));
      case GuardEffect.KeepVip() -> adds.begin(() -> end(change, keep()));
      case GuardEffect.DropVip drop -> drops.begin(() -> end(change, drop()));
    }
  }

  private void end(GuardEffect.VipChange change, Optional<String> problem) {
    problem.ifPresent(what -> log.say(MessageText.kind(change) + " failed: " + what));
    loop.post(new GuardInput.VipEnded(change, problem));
  }

  // The token is checked before and after the addition, because it can end at any time (P1).
  private Optional<String> add(GuardEffect.AddVip add) {
    if (vip.isEmpty()) {
      return Optional.of("no VIP is configured");
    }
    DuplicateAddressProbe asked = probe.result();
    if (!mayHold(add)) {
      return Optional.of("token " + add.token() + " ended before the VIP was added");
    }
    Optional<String> problem = each(asked.free(), address -> address.add(add.lifetime()));
    if (!mayHold(add)) {
      drop();
      return Optional.of("token " + add.token() + " ended while the VIP was added");
    }
    return problem.or(asked::objection);
  }

  private Optional<String> keep() {
    return each(
        vip.stream().filter(VirtualAddress::isHere).toList(),
        address -> address.add(Duration.ZERO));
  }

  private Optional<String> drop() {
    return each(
        vip,
        address ->
            address.remove(this::untold, Objects.requireNonNull(refusers.get(address))::begin));
  }

  /** Applies a step to every address, even after a failure, and returns the first problem. */
  private static Optional<String> each(
      List<VirtualAddress> addresses, Function<VirtualAddress, Optional<String>> step) {
    return addresses.stream().map(step).toList().stream().flatMap(Optional::stream).findFirst();
  }

  private void rehearse() {
    try {
      VirtualAddress.rehearse();
    } catch (IOException problem) {
      untold(String.valueOf(problem.getMessage()));
    }
  }

  private void untold(String why) {
    log.say("cannot reset client connections when the VIP is removed: " + why);
  }

  private boolean mayHold(GuardEffect.AddVip add) {
    return GuardRules.mayHoldVip(loop.state(), add.token(), clock.now());
  }
}
