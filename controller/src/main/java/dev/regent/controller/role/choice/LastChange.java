package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;

/** Rules that depend on the time since the last entry of the ledger. */
public final class LastChange {
  private LastChange() {}

  /**
   * Returns whether the voters may change. One maximum TTL after the last change, no lease is
   * counted in an earlier voter set (L7).
   */
  public static boolean mayChangeVoters(RoleView view) {
    return !view.state().voters().isOpen() && isLongAgo(view);
  }

  /** Returns whether a whole TTL has passed since the last entry was committed. */
  public static boolean isLongAgo(RoleView view) {
    return view.now().since(view.leaderMemory().committedAt()).compareTo(view.ttl()) >= 0;
  }
}
