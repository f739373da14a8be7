package dev.regent.simulation.world.node;

import dev.regent.simulation.world.base.Agenda;

/**
 * A machine's network interface. The kernel keeps the VIP on it until the address's lifetime ends,
 * regardless of the process that added it.
 */
final class NetworkCard {
  private static final long FOREVER = Long.MAX_VALUE;

  private final Agenda agenda;
  private long until;
  private boolean frozen;

  NetworkCard(Agenda agenda) {
    this.agenda = agenda;
  }

  void holdVip(long end) {
    until = end;
  }

  void dropVip() {
    until = 0;
  }

  boolean hasVip() {
    return agenda.now() < until;
  }

  /** Returns whether the address has a lifetime, after which the kernel removes it. */
  boolean isLimited() {
    return until != FOREVER;
  }

  /** Freezes or wakes the interface. A frozen machine does not answer for its addresses. */
  void freeze(boolean is) {
    frozen = is;
  }

  boolean answersForVip() {
    return hasVip() && !frozen;
  }
}
