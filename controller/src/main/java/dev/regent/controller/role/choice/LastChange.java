package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;

/** Rules that depend on the time since the last entry of the ledger. */
public final class LastChange {
  private LastChange() {}

  /**
   * Returns whether the voters may change. The last added voter must have begun to vote. One
   * maximum TTL must also have passed since the last entry, so that every lease that a majority of
   * an earlier voter set granted has expired or been renewed (L7).
   */
  public static boolean mayChangeVoters(RoleView view) {
    return !view.state().voters().isOpen() && isLongAgo(view);
  }

  /** Returns whether one maximum TTL has passed since the last entry was committed. */
  public static boolean isLongAgo(RoleView view) {
    return view.now().since(view.leaderMemory().committedAt()).compareTo(view.ttl()) >= 0;
  }
}
