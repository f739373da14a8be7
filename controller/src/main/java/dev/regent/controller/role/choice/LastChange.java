package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;

/** Rules that depend on the time since the last entry of the ledger. */
public final class LastChange {
  private LastChange() {}

  /**
   * Returns whether the voters may change. No addition of a voter may be incomplete, and one
   * maximum TTL must have passed since the last entry, so that no lease is still counted in an
   * earlier voter set (L7).
   */
  public static boolean mayChangeVoters(RoleView view) {
    return !view.state().voters().isOpen() && isLongAgo(view);
  }

  /** Returns whether one maximum TTL has passed since the last entry was committed. */
  public static boolean isLongAgo(RoleView view) {
    return view.now().since(view.leaderMemory().committedAt()).compareTo(view.ttl()) >= 0;
  }
}
