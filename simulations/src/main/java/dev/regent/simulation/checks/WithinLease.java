package dev.regent.simulation.checks;

import dev.regent.agent.guard.core.Armed;
import dev.regent.config.settings.check.Violation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;
import java.util.Optional;

/**
 * Checks that, outside a pause, no node stays writable past its lease (I11), and that the VIP is on
 * at most one node, which holds the lease (I3).
 */
public final class WithinLease implements Inspector {
  private static final long WAKING = 150 * Nanos.MILLI;
  private static final long NEVER = -1;

  private final World world;
  private final ManualPromotionGrace byHand;
  private final List<Seat> seats;

  public WithinLease(World world) {
    this.world = world;
    this.byHand = new ManualPromotionGrace(world);
    this.seats = world.servers().stream().map(it -> new Seat(world.node(it.node()), it)).toList();
  }

  /** A data node, with the state that the check keeps between events. */
  private static final class Seat {
    private final Node node;
    private final Postgres server;
    private Optional<Armed> armed = Optional.empty();
    private MonotonicTime leaseEnd = MonotonicTime.ZERO;

    /** The last time at which the node had no VIP, or had it under a lease. */
    private long rightfulAt = NEVER;

    private Seat(Node node, Postgres server) {
      this.node = node;
      this.server = server;
    }
  }

  @Override
  public void happened() {
    int addresses = 0;
    for (Seat seat : seats) {
      remember(seat);
      byHand.observe(seat.server);
      boolean paused = isPaused(seat.node);
      if (seat.server.isWritable() && !paused && !isExcused(seat.server)) {
        requireLease(seat);
      }
      boolean vip = holdsVip(seat.node);
      addresses += vip ? 1 : 0;
      requireLeasedVip(seat, vip && !paused && hasLapsed(seat.node));
    }
    if (addresses > 1) {
      throw new Violation("I3: the VIP is on two nodes");
    }
  }

  private boolean isExcused(Postgres server) {
    return server.facts().isJustWoken(world.now() - WAKING) || byHand.covers(server);
  }

  /**
   * Returns whether the node has the VIP, for the purposes of I3. The VIP is ignored while the
   * machine or the guard is frozen, and for a moment afterward. It is ignored just after a guard's
   * start, while that guard removes what a killed guard left behind. It is also ignored if no guard
   * runs and the address has an unlimited lifetime, because nothing can remove it then.
   */
  private boolean holdsVip(Node node) {
    return node.hasVip() && node.watchesVip() && !isStill(node, world.now() - WAKING);
  }

  private static boolean isStill(Node node, long moment) {
    return node.guard()
        .filter(guard -> guard.isBornSince(moment) || isStill(guard.life(), moment))
        .isPresent();
  }

  private static boolean isStill(Life life, long moment) {
    return life.isFrozen() || life.isWokenSince(moment);
  }

  /** Allows a moment between the end of a lease and the removal of the VIP. */
  private void requireLeasedVip(Seat seat, boolean unleased) {
    if (!unleased || seat.rightfulAt == NEVER) {
      seat.rightfulAt = world.now();
    }
    if (world.now() - seat.rightfulAt > WAKING) {
      throw new Violation("I3: the VIP is on %s without a lease".formatted(seat.node.id()));
    }
  }

  /**
   * Returns whether the guard is armed with a deadline that has passed. This does not detect a VIP
   * that a former guard left behind; the kernel removes such an address when its lifetime ends
   * (P1).
   */
  private static boolean hasLapsed(Node node) {
    return node.guard()
        .map(guard -> guard.state().rights())
        .filter(rights ->
            rights.armed().filter(it -> !rights.isLive(it.token(), node.clock().now())).isPresent())
        .isPresent();
  }

  private static boolean isPaused(Node node) {
    return node.disk().isPaused()
        || node.guard().filter(guard -> guard.state().paused()).isPresent();
  }

  /**
   * Records when the node's lease ends, which is later than the guard's deadline. The server must
   * not be writable after that time.
   */
  private void remember(Seat seat) {
    Optional<Armed> armed = seat.node.guard().flatMap(guard -> guard.state().rights().armed());
    if (armed.isPresent() && !armed.equals(seat.armed)) {
      seat.armed = armed;
      seat.leaseEnd = armed.get().deadline().plus(world.guardBudget(seat.node));
    }
  }

  private void requireLease(Seat seat) {
    if (!seat.node.clock().now().isBefore(seat.leaseEnd)) {
      throw new Violation("I11: %s is writable past its lease".formatted(seat.node.id()));
    }
  }
}
