package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;
import java.util.List;
import java.util.Optional;

/** Handles the results of earlier effects. */
final class OutcomeRules {
  private OutcomeRules() {}

  static GuardStep started(GuardState state, GuardInput.PostgresStarted it) {
    GuardState running =
        state
            .withServer(new ServerProcess.Recovering(it.pid()))
            .withWork(state.work().withStarting(false));
    return GuardCommandRules.done(running, it.asker());
  }

  static GuardStep startFailed(GuardState state, GuardInput.StartFailed it) {
    GuardState idle = state.withWork(state.work().withStarting(false));
    return GuardCommandRules.refused(idle, it.asker(), it.reason());
  }

  // Handles the postmaster's exit. Backends can outlive it, so a scan for remaining processes is
  // due immediately.
  static GuardStep exited(GuardState state, GuardInput.PostgresExited it, MonotonicTime now) {
    if (state.server().postmaster().filter(pid -> pid == it.pid()).isEmpty()) {
      return GuardStep.to(state);
    }
    return gone(state.withWork(state.work().scanFrom(now)));
  }

  // Ends a promotion attempt. After a refusal the server still counts as promoted, because an
  // earlier signal may have reached it.
  static GuardStep promoteEnded(GuardState state, GuardInput.PromoteEnded it) {
    GuardState idle = state.withWork(state.work().withPromoting(false));
    return it.refusal()
        .map(reason -> GuardCommandRules.refused(idle, it.asker(), reason))
        .orElseGet(() -> GuardCommandRules.done(idle, it.asker()));
  }

  static GuardStep killed(GuardState state, GuardInput.Killed it, MonotonicTime now) {
    RunningOperations work = state.work();
    GuardState idle = state.withWork(work.withKills(Math.max(0, work.kills() - 1)).scanFrom(now));
    boolean proven = it.proof() && it.left().isEmpty();
    GuardStep step = proven ? WatchRules.settle(gone(idle)) : GuardStep.to(idle);
    return it.asker()
        .map(asker -> step.then(answerKill(step.next(), asker, it.left())))
        .orElse(step);
  }

  // Applies a pause or a resume, which counts only once it is on disk (H6).
  static GuardStep stored(GuardState state, GuardInput.Stored it, MonotonicTime now) {
    GuardEffect.Store store = it.store();
    if (it.problem().isPresent()) {
      return GuardCommandRules.refused(state, store.asker(), it.problem().get());
    }
    if (store.paused()) {
      return paused(state, store.asker());
    }
    if (store.arm().isPresent()) {
      return resumed(state, store.asker(), store.arm().get(), now);
    }
    GuardState ended = state.withPaused(false);
    return GuardCommandRules.done(ended.withWork(ended.work().scanFrom(now)), store.asker());
  }

  static GuardStep vipEnded(GuardState state, GuardInput.VipEnded it) {
    return switch (it.change()) {
      case GuardEffect.AddVip add -> GuardStep.to(state, reply(add.asker(), it.problem()));
      case GuardEffect.DropVip drop -> dropped(state, drop, it.problem());
      case GuardEffect.KeepVip() -> GuardStep.to(state);
    };
  }

  // Enters a pause. The armed token becomes dead, so that a late renewal of it cannot end the
  // pause. The watchdog is stopped too, because the server is now the operator's responsibility
  // (H4).
  private static GuardStep paused(GuardState state, RequestId asker) {
    GuardState disarmed =
        state
            .withRights(state.rights().disarm(false))
            .withPaused(true)
            .withWatchdog(state.watchdog().withHarmless(true));
    GuardStep done = GuardCommandRules.done(disarmed, asker);
    return state.vip() == VipState.WANTED
        ? GuardStep.to(disarmed, new GuardEffect.KeepVip()).then(done)
        : done;
  }

  // Ends a pause by arming the guard. If the deadline has already passed, the guard stays paused,
  // so that it kills nothing, and the next renewal tries again. The server counts as promoted,
  // because an operator may have promoted it during the pause.
  private static GuardStep resumed(
      GuardState state, RequestId asker, Armed offered, MonotonicTime now) {
    return state
        .rights()
        .objection(offered, now)
        .map(objection -> GuardCommandRules.refused(state, asker, objection))
        .orElseGet(() ->
            GuardCommandRules.done(
                state.withPaused(false).arm(offered).withServer(writable(state.server())), asker));
  }

  private static ServerProcess writable(ServerProcess server) {
    return server.postmaster().<ServerProcess>map(ServerProcess.Promoted::new).orElse(server);
  }

  private static GuardStep dropped(
      GuardState state, GuardEffect.DropVip drop, Optional<String> problem) {
    GuardState next =
        problem.isEmpty() && state.vip() == VipState.UNWANTED
            ? state.withVip(VipState.ABSENT)
            : state;
    return drop.asker()
        .map(asker -> GuardStep.to(next, reply(asker, problem)))
        .orElse(GuardStep.to(next));
  }

  private static GuardStep gone(GuardState state) {
    GuardState without = state.withServer(new ServerProcess.None());
    return state
        .server()
        .postmaster()
        .flatMap(pid -> state.daemon())
        .map(daemon -> GuardStep.to(without, new GuardEffect.ReportGone(daemon)))
        .orElse(GuardStep.to(without));
  }

  private static GuardStep answerKill(GuardState state, RequestId asker, List<Long> left) {
    return left.isEmpty()
        ? GuardCommandRules.done(state, asker)
        : GuardCommandRules.refused(state, asker, "still alive: processes " + left);
  }

  private static GuardEffect reply(RequestId asker, Optional<String> problem) {
    return new GuardEffect.Reply(
        asker, problem.<Answer>map(Answer.Refused::new).orElse(new Answer.Done()));
  }
}
