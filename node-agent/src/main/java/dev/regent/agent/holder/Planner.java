package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.PostgresStatus;
import java.util.Optional;

/**
 * Starts and cancels the jobs that bring PostgreSQL into the state that the Instruction requests. A
 * job is one operation on the server, such as a start or a promotion.
 */
final class Planner {
  private Planner() {}

  static void act(AgentTurn turn) {
    if (turn.paused() || turn.facts().observed().isEmpty()) {
      return;
    }
    if (turn.desired().filter(Planner::mayHaveVip).isEmpty()) {
      VipRules.drop(turn);
    }
    cancelWhatIsObsolete(turn);
    release(turn);
    AgentState.Work work = turn.work();
    boolean idle = work.running().isEmpty() && !work.fencing();
    if (idle
        && turn.now().isAtLeast(work.notBefore())
        && (hasLookedSince(turn) || cutsAfterFollowing(turn))) {
      Plan.next(turn)
          .ifPresentOrElse(
              job -> start(turn, job), () -> turn.become(turn.work().afresh(turn.now())));
    }
  }

  /**
   * Returns whether the VIP may stay on this node in this desired state. It stays at the end of a
   * pause, so that clients that kept working during the pause are not interrupted (H6). It also
   * stays while the primary stops for a switchover, so that the machine actively refuses
   * connections after the stop (R3). If no machine had the VIP, clients' packets would be lost and
   * retransmitted only after 1, 3 and 7 s, however soon the next primary is ready.
   */
  private static boolean mayHaveVip(Desired desired) {
    return desired instanceof Desired.Serve
        || desired instanceof Desired.HandOff
        || desired instanceof Desired.Resume;
  }

  /**
   * Returns whether a probe has started since the last job ended, so that the job's effect is
   * known. A job that only applied {@code synchronous_standby_names} needs no new probe.
   */
  private static boolean hasLookedSince(AgentTurn turn) {
    return turn.work()
        .last()
        .filter(last -> !(last.job() instanceof Job.ApplySync apply) || apply.opens())
        .filter(last -> turn.facts().observedAt().isBefore(last.at()))
        .isEmpty();
  }

  /**
   * Returns whether the last job tried to follow a primary, and the next one is to disconnect the
   * WAL receiver. No new probe is needed in between, because disconnecting is right in whatever
   * state the last job has left the server.
   */
  private static boolean cutsAfterFollowing(AgentTurn turn) {
    return turn.work().last().filter(last -> last.job() instanceof Job.Follow).isPresent()
        && turn.desired().filter(Desired.Stand.class::isInstance).isPresent()
        && Plan.next(turn).filter(Job.Cut.class::isInstance).isPresent();
  }

  private static void start(AgentTurn turn, Job job) {
    AgentState.Work work = turn.work();
    if (job instanceof Job.ApplySync) {
      // Once the job starts, the previous synchronous_standby_names is no longer certain to be in
      // force.
      turn.become(turn.facts().withoutSync());
    }
    long number = work.counter() + 1;
    turn.become(work.starting(new AgentState.Running(number, job, turn.obeyed(), turn.now())));
    turn.note("start job=" + AgentLog.describe(job));
    turn.effect(new AgentEffect.Run(number, job));
  }

  private static void cancelWhatIsObsolete(AgentTurn turn) {
    AgentState.Work work = turn.work();
    if (work.running().isEmpty() || work.cancelled()) {
      return;
    }
    AgentState.Running running = work.running().get();
    if (!isStillWanted(turn, running.job())) {
      turn.become(work.cancelling());
      turn.effect(new AgentEffect.Cancel(running.number()));
    }
  }

  /** Returns whether a job may continue. Short or harmless jobs are never canceled. */
  private static boolean isStillWanted(AgentTurn turn, Job job) {
    Optional<Desired> desired = turn.desired();
    return switch (job) {
      case Job.Follow follow ->
          desired
              .filter(d ->
                  d instanceof Desired.Follow f
                      && Plan.isKnown(turn, f)
                      && f.remedy() == follow.remedy()
                      && Plan.follow(turn, f).hasSameGoalAs(follow))
              .isPresent();
      case Job.Replay replay -> desired.filter(Desired.Lead.class::isInstance).isPresent();
      case Job.Promote promote ->
          desired
              .filter(d ->
                  d instanceof Desired.Lead lead
                      && lead.token().equals(promote.token())
                      && lead.timeline().equals(promote.timeline()))
              .isPresent();
      case Job.ApplySync apply ->
          desired
              .filter(d -> d instanceof Desired.Serve serve && serve.rule().equals(apply.rule()))
              .isPresent();
      case Job.StopForSwitchover stop ->
          desired.filter(Desired.HandOff.class::isInstance).isPresent();
      // A checkpoint is canceled when synchronous_standby_names must change. The checkpoint can
      // take an hour, and commits may be waiting for that change.
      case Job.Checkpoint checkpoint ->
          desired
              .filter(d -> d instanceof Desired.Serve serve && Plan.isInForce(turn, serve))
              .isPresent();
      case Job.Reinitialize copy ->
          isStillWanted(turn, copy.follow()) && !TaskJobs.isSuperseded(turn, copy);
      case Job.UpgradeStep step -> UpgradeSteps.isStillWanted(turn, step);
      case Job.FetchWal _ -> isFetchWanted(turn);
      case Job.Bootstrap _, Job.Restart _, Job.RestoreStep _, Job.Reload _, Job.Start _ -> true;
      case Job.Cut _, Job.Open _, Job.Close _, Job.Kill _ -> true;
    };
  }

  /**
   * Returns whether a fetch of the witness's WAL may continue. It is canceled once this node is to
   * follow a primary again, because a fetch can take an hour and that primary needs its standby.
   */
  private static boolean isFetchWanted(AgentTurn turn) {
    return turn.order().flatMap(Instruction::witness).flatMap(WitnessOrder::counted).isPresent()
        && turn.desired().filter(Desired.Follow.class::isInstance).isEmpty();
  }

  /**
   * Releases a revoked token (V4, V7). The token is marked dead first, and the voters' lease grants
   * are released only when the server is certainly not writable. The Release is repeated at each
   * heartbeat interval until the Instruction changes.
   */
  private static void release(AgentTurn turn) {
    if (!(turn.desired().orElse(new Desired.Observe()) instanceof Desired.Yield yield)) {
      return;
    }
    Token token = yield.token();
    if (!turn.lease().isDead(token)) {
      turn.become(turn.lease().killing(token));
      turn.effect(new AgentEffect.MarkDead(token));
    }
    boolean harmless = turn.status().isHarmless() && !turn.work().promoting();
    if (harmless && turn.now().isAtLeast(turn.lease().nextRound())) {
      Round round = new Round(turn.now().nanos());
      turn.become(
          turn.lease().sending(round, turn.now().plus(turn.setup().election().beatInterval())));
      turn.sendVoters(new Message.Release(token, turn.session(), round));
    }
  }

  /**
   * Returns whether the server has neither answered nor advanced its recovery for {@code
   * LeaseTimings.patience()}, the time for which Regent waits for a slow server.
   */
  static boolean isHung(AgentTurn turn) {
    MonotonicTime advanced = turn.facts().progress().advancedAt();
    return turn.status() == PostgresStatus.UNRESPONSIVE
        && turn.facts()
            .hungSince()
            .map(since -> turn.now().since(MonotonicTime.max(since, advanced)))
            .filter(silent -> silent.compareTo(turn.setup().lease().patience()) >= 0)
            .isPresent();
  }
}
