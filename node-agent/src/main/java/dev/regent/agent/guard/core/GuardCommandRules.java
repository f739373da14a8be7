package dev.regent.agent.guard.core;

import dev.regent.agent.guard.core.renewal.Renewal;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.Optional;

/** Handles the commands of the daemon that the guard is serving. */
final class GuardCommandRules {
  private GuardCommandRules() {}

  static GuardStep answer(GuardState state, GuardInput.Asked asked, MonotonicTime now) {
    RequestId asker = asked.asker();
    return switch (asked.command()) {
      case GuardCommand.Arm(Armed offered) -> arm(state, asker, offered, now);
      case GuardCommand.MarkDead(Token token) -> markDead(state, asker, token, now);
      case GuardCommand.Obey(Revision revision) -> obey(state, asker, revision);
      case GuardCommand.Start(Launch launch) -> start(state, asker, launch);
      case GuardCommand.Promote(Token token) -> promote(state, asker, token, now);
      case GuardCommand.Kill(KillMode manner) -> kill(state, asker, manner);
      case GuardCommand.AddVip vip -> addVip(state, asker, vip, now);
      case GuardCommand.DropVip() ->
          GuardStep.to(
              state.withVip(GuardRules.unwanted(state.vip())),
              new GuardEffect.DropVip(Optional.of(asker)));
      case GuardCommand.Renew(RenewalPlan plan) -> RenewalRules.plan(state, asker, plan, now);
      case GuardCommand.AskRenewal() ->
          GuardStep.to(state, new GuardEffect.Reply(asker, RenewalRules.status(state, now)));
      case GuardCommand.Pause(boolean paused) ->
          GuardStep.to(state, new GuardEffect.Store(asker, paused, Optional.empty()));
    };
  }

  static GuardStep done(GuardState next, RequestId asker) {
    return GuardStep.to(next, new GuardEffect.Reply(asker, new Answer.Done()));
  }

  static GuardStep refused(GuardState same, RequestId asker, String reason) {
    return GuardStep.to(same, new GuardEffect.Reply(asker, new Answer.Refused(reason)));
  }

  // Arms the guard, unless the token is dead (V7). During a pause this is a resume, and the end of
  // the pause is stored on disk before the arming counts (H6).
  private static GuardStep arm(
      GuardState state, RequestId asker, Armed offered, MonotonicTime now) {
    Optional<String> objection = state.rights().objection(offered, now);
    if (objection.isPresent()) {
      return refused(state, asker, objection.get());
    }
    if (state.paused()) {
      return GuardStep.to(state, new GuardEffect.Store(asker, false, Optional.of(offered)));
    }
    Optional<Renewal> fed = state.renewal().map(one -> one.fed(offered.deadline(), now));
    return done(state.arm(offered).withRenewal(fed), asker);
  }

  // Marks a token as dead. If it is the armed token, the VIP is removed immediately (P1), even one
  // that an earlier guard left behind during a pause and that the daemon does not know about.
  private static GuardStep markDead(
      GuardState state, RequestId asker, Token token, MonotonicTime now) {
    GuardState marked = state.withRights(state.rights().markDead(token));
    GuardState watched = marked.withWork(marked.work().scanFrom(now));
    if (!watched.rights().isCondemned()) {
      return done(watched, asker);
    }
    GuardStep dropped = WatchRules.dropVip(watched);
    return dropped.then(done(dropped.next(), asker));
  }

  private static GuardStep obey(GuardState state, RequestId asker, Revision revision) {
    return state.obeyed().isAbove(revision)
        ? refused(state, asker, "obeyed " + state.obeyed() + " already, which is newer")
        : done(state.withObeyed(revision), asker);
  }

  private static GuardStep start(GuardState state, RequestId asker, Launch launch) {
    RunningOperations work = state.work();
    if (work.starting() || work.promoting() || work.kills() > 0) {
      return refused(state, asker, "a start, a promotion or a kill is in progress");
    }
    return switch (state.server()) {
      case ServerProcess.Recovering(long pid) -> refused(state, asker, "runs already as " + pid);
      case ServerProcess.Promoted(long pid) -> refused(state, asker, "runs already as " + pid);
      case ServerProcess.None() ->
          GuardStep.to(
              state.withWork(work.withStarting(true)),
              new GuardEffect.StartPostgres(asker, launch));
    };
  }

  private static GuardStep promote(
      GuardState state, RequestId asker, Token token, MonotonicTime now) {
    if (!state.rights().isLive(token, now)) {
      return refused(state, asker, "token " + token + " is not armed, or dead");
    }
    Optional<String> objection = WatchdogRules.objection(state, now);
    if (objection.isPresent()) {
      return refused(state, asker, objection.get());
    }
    if (state.work().promoting() || state.work().kills() > 0) {
      return refused(state, asker, "a promotion or a kill is in progress");
    }
    return switch (state.server()) {
      case ServerProcess.None() -> refused(state, asker, "no server was started by this guard");
      case ServerProcess.Recovering(long pid) -> signal(state, asker, token, pid);
      case ServerProcess.Promoted(long pid) -> signal(state, asker, token, pid);
    };
  }

  // Signals the promotion. The server counts as writable from before the signal is sent, because
  // the signal's outcome may remain unknown.
  private static GuardStep signal(GuardState state, RequestId asker, Token token, long pid) {
    return GuardStep.to(
        state
            .withServer(new ServerProcess.Promoted(pid))
            .withWork(state.work().withPromoting(true)),
        new GuardEffect.SignalPromote(asker, token, pid));
  }

  // Kills the server, except during a pause, when the guard leaves PostgreSQL alone (H6).
  private static GuardStep kill(GuardState state, RequestId asker, KillMode manner) {
    if (state.paused()) {
      return refused(state, asker, "paused: nothing is killed; resume first");
    }
    return GuardStep.to(
        state.withWork(state.work().withKills(state.work().kills() + 1)),
        new GuardEffect.KillAll(manner, Optional.empty(), Optional.of(asker)));
  }

  // Adds the VIP with a lifetime, after which the kernel removes the address. The lifetime is
  // capped at the time until the guard's deadline, unless it is zero, which means no limit (P1).
  private static GuardStep addVip(
      GuardState state, RequestId asker, GuardCommand.AddVip vip, MonotonicTime now) {
    Optional<Armed> armed =
        state.rights().armed().filter(it -> state.rights().isLive(vip.token(), now));
    if (armed.isEmpty()) {
      return refused(state, asker, "token " + vip.token() + " is not armed, or dead");
    }
    Duration left = armed.get().deadline().since(now);
    Duration lifetime = vip.lifetime().compareTo(left) < 0 ? vip.lifetime() : left;
    if (!vip.lifetime().isZero() && lifetime.toSeconds() < 1) {
      return refused(state, asker, "less than a second is left under token " + vip.token());
    }
    return GuardStep.to(
        state.withVip(VipState.WANTED),
        new GuardEffect.AddVip(asker, vip.token(), Duration.ofSeconds(lifetime.toSeconds())));
  }
}
