package dev.regent.simulation.world.node;

import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.GuardRules;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;
import java.util.Optional;

/** Adds and removes a node's virtual IP address. The kernel drops it when its lifetime ends. */
final class SimVip {
  private final Sim sim;
  private final NodeClock clock;
  private final Life life;
  private final GuardHost guard;
  private final Segment segment;
  private final NodeId node;
  private final NetworkCard card;

  SimVip(Parts parts, GuardHost guard, Segment segment) {
    this.sim = parts.sim();
    this.clock = parts.clock();
    this.life = parts.life();
    this.guard = guard;
    this.segment = segment;
    this.node = parts.disk().node();
    this.card = segment.card(node);
  }

  void change(GuardEffect.VipChange change) {
    sim.agenda()
        .after(
            sim.briefDelay(500, 8_000),
            life,
            () -> {
              guard.input(new GuardInput.VipEnded(change, carryOut(change)));
            });
  }

  /** Applies the change, and returns the error if it failed. */
  private Optional<String> carryOut(GuardEffect.VipChange change) {
    return switch (change) {
      case GuardEffect.AddVip add -> add(add);
      case GuardEffect.DropVip drop -> {
        card.dropVip();
        yield Optional.empty();
      }
      case GuardEffect.KeepVip keep -> {
        card.holdVip(Long.MAX_VALUE);
        yield Optional.empty();
      }
    };
  }

  /** Adds or renews the address, and announces it each time in case an announcement was lost. */
  private Optional<String> add(GuardEffect.AddVip add) {
    if (!card.hasVip() && segment.isTaken(node)) {
      return Optional.of("somebody else has the VIP");
    }
    if (GuardRules.mayHoldVip(guard.state(), add.token(), clock.now())) {
      long lifetime = GuardHost.lifetime(add);
      card.holdVip(lifetime == Long.MAX_VALUE ? lifetime : sim.now() + lifetime);
      segment.announce(node);
    }
    return Optional.empty();
  }
}
