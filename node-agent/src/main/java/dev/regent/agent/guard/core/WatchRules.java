package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import java.util.List;
import java.util.Optional;

/**
 * What an unarmed guard does on its own. It regularly scans for processes that work in the data
 * directory and kills them (H3), except for a server that the guard itself started and that is
 * still in recovery (trace T29).
 *
 * <p>The guard also scans while its token is <i>condemned</i>, which means that the token is still
 * armed but has been marked as dead. It then kills only a server that was promoted by hand, and
 * otherwise waits for proof that no server is writable.
 */
final class WatchRules {
  private WatchRules() {}

  static GuardStep tick(GuardState state, MonotonicTime now) {
    RunningOperations work = state.work();
    boolean due = !work.scanning() && work.kills() == 0 && now.isAtLeast(work.nextScan());
    if (!state.isWatching() || !due) {
      return GuardStep.to(state);
    }
    GuardState scanning = state.withWork(work.withScan(true, now.plus(GuardRules.SCAN_INTERVAL)));
    GuardStep scan = GuardStep.to(scanning, new GuardEffect.Scan(work.epoch()));
    return scan.then(dropVip(scanning));
  }

  // Acts on a scan, unless a start, a promotion or an arming has made its result obsolete.
  static GuardStep scanned(GuardState state, GuardInput.Scanned it) {
    RunningOperations work = state.work();
    boolean valid = it.epoch() == work.epoch() && work.kills() == 0 && !work.starting();
    GuardState rested = state.withWork(work.withScan(false, work.nextScan()));
    if (!valid || !state.isWatching()) {
      return GuardStep.to(rested);
    }
    return switch (state.server()) {
      case ServerProcess.None() ->
          it.roots().isEmpty() ? settle(GuardStep.to(rested)) : kill(rested);
      case ServerProcess.Recovering(long pid) -> recovering(rested, pid, it);
      case ServerProcess.Promoted(long pid) -> kill(rested);
    };
  }

  /**
   * Records that the directory has no process, or only a server in recovery (V4). A condemned token
   * is disarmed at this point, because the guard would otherwise kill a harmless standby at the
   * token's deadline. Stopping the kernel watchdog is allowed from then on (H4). Nothing changes
   * while a live token is armed.
   */
  static GuardStep settle(GuardStep step) {
    GuardState state = step.next();
    boolean condemned = state.rights().isCondemned();
    if (state.rights().armed().isPresent() && !condemned) {
      return step;
    }
    GuardState settled = state.withWatchdog(state.watchdog().withHarmless(true));
    return condemned
        ? step.then(dropVip(settled.withRights(settled.rights().disarm(false))))
        : step.then(GuardStep.to(settled));
  }

  // Checks the guard's own server. If it has left recovery, it was promoted manually without a
  // lease, and is killed (H1). That holds under a condemned token too, because no daemon is
  // stopping it.
  private static GuardStep recovering(GuardState state, long pid, GuardInput.Scanned it) {
    if (!it.recovery()) {
      return killAtOnce(state, Optional.empty());
    }
    List<Long> strangers = it.roots().stream().filter(root -> root != pid).toList();
    return strangers.isEmpty() ? settle(GuardStep.to(state)) : kill(state, Optional.of(pid));
  }

  private static GuardStep kill(GuardState state) {
    return kill(state, Optional.empty());
  }

  // Kills the processes, unless the token is condemned. In that case the daemon is already stopping
  // the server, and if the daemon fails, the guard kills the server at the token's deadline.
  private static GuardStep kill(GuardState state, Optional<Long> spare) {
    return state.rights().isCondemned() ? GuardStep.to(state) : killAtOnce(state, spare);
  }

  private static GuardStep killAtOnce(GuardState state, Optional<Long> spare) {
    return GuardStep.to(
        state.withWork(state.work().withKills(state.work().kills() + 1)),
        new GuardEffect.KillAll(KillMode.AT_ONCE, spare, Optional.empty()));
  }

  static GuardStep dropVip(GuardState state) {
    return state.vip() == VipState.ABSENT
        ? GuardStep.to(state)
        : GuardStep.to(state.withVip(VipState.UNWANTED), new GuardEffect.DropVip(Optional.empty()));
  }
}
