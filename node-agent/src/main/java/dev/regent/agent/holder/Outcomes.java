package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Updates the agent's state with the results of probes of PostgreSQL and of jobs. A job is one
 * operation on the server, such as a start or a promotion.
 */
final class Outcomes {
  private static final Duration FIRST_RETRY = Duration.ofMillis(250);
  private static final int MAX_DOUBLINGS = 5;

  private Outcomes() {}

  static void observed(AgentTurn turn, AgentInput.Observed observed) {
    if (observed.begun().isBefore(turn.facts().observedAt())) {
      return;
    }
    Optional<Observation> before = turn.facts().observed();
    settle(turn, observed);
    turn.become(
        turn.facts()
            .seen(
                observed.observation(),
                observed.begun(),
                turn.now(),
                turn.setup().lease().patience()));
    if (!before.map(Outcomes::news).equals(turn.facts().observed().map(Outcomes::news))) {
      turn.reportSoon();
    }
    answerRequest(turn, observed);
  }

  /**
   * Records that no signal to promote can still take effect, once a probe shows that the server is
   * stopped or has left recovery (V4).
   */
  private static void settle(AgentTurn turn, AgentInput.Observed observed) {
    boolean over =
        switch (observed.observation().postgres().status()) {
          case STOPPED, ABSENT, PRIMARY, STALLED -> true;
          case DYING, STARTING, STANDBY, UNRESPONSIVE -> false;
        };
    boolean since =
        turn.work().last().filter(last -> observed.begun().isBefore(last.at())).isEmpty();
    if (over && since && !turn.isRunning(Job.Promote.class)) {
      turn.become(turn.work().settled());
    }
  }

  /**
   * The parts of a probe whose change triggers an immediate report. A change of WAL positions alone
   * triggers none.
   */
  private record News(
      PostgresStatus status,
      boolean consistent,
      boolean open,
      boolean intact,
      Optional<PostgresView.Receiver> receiver,
      List<Sending> senders,
      Optional<StoreId> store,
      Optional<RelayReport.Standbys> standbys) {}

  private record Sending(NodeId to, String state) {}

  private static News news(Observation observation) {
    PostgresView postgres = observation.postgres();
    return new News(
        postgres.status(),
        postgres.consistent(),
        observation.acceptsClients(),
        observation.directoryIntact(),
        postgres.receiver(),
        postgres.walSenders().stream()
            .map(sender -> new Sending(sender.node(), sender.state()))
            .toList(),
        observation.relay().flatMap(RelayReport::store).map(StoreMark::id),
        observation.relay().map(RelayReport::standbys));
  }

  /**
   * Answers the leader's pending request for this node's WAL position, if this probe is fit for
   * that. The probe must have started after the request arrived, and must have found a consistent
   * standby whose WAL receiver was disconnected at the request's revision (S2).
   */
  private static void answerRequest(AgentTurn turn, AgentInput.Observed observed) {
    Optional<Message.ReportRequest> request =
        turn.request()
            .filter(asked -> observed.begun().isAtLeast(asked.at()))
            .map(AgentState.Asked::request);
    boolean cut =
        request.isPresent()
            && observed.observation().cut().equals(Optional.of(request.get().revision()))
            && observed.observation().postgres().receiver().isEmpty()
            && observed.observation().postgres().status() == PostgresStatus.STANDBY
            && observed.observation().postgres().consistent();
    if (cut) {
      turn.become(
          turn.facts().with(new NodeReport.Cut(request.get().revision(), request.get().request())));
      turn.asked(Optional.empty());
      turn.reportSoon();
    }
  }

  static void ended(AgentTurn turn, AgentInput.JobEnded ended) {
    AgentState.Work work = turn.work();
    if (work.running().filter(running -> running.number() == ended.number()).isEmpty()) {
      return;
    }
    AgentState.Running running = work.running().get();
    boolean cancelled = work.cancelled();
    Facts before = turn.facts();
    turn.become(work.ended(turn.now()));
    switch (ended.result()) {
      case JobResult.Done done -> done(turn, running.job());
      case JobResult.Promoted promoted -> promoted(turn, promoted);
      case JobResult.SyncInForce sync -> {
        turn.become(turn.facts().with(new NodeReport.Sync(sync.revision(), sync.rule(), sync.x())));
        if (opens(running.job())) {
          done(turn, new Job.Open());
          opened(turn);
        }
      }
      case JobResult.Stopped stopped -> stopped(turn, running, stopped);
      case JobResult.Failed failed -> {
        if (!cancelled) {
          failed(turn, running, failed, work);
        }
      }
    }
    turn.effect(new AgentEffect.Look());
    if (turn.facts().equals(before) && !(running.job() instanceof Job.Ordered)) {
      turn.reportProgress();
    } else {
      turn.reportSoon();
    }
  }

  private static void done(AgentTurn turn, Job job) {
    boolean solved = turn.facts().problem().isPresent();
    if (solved) {
      turn.become(turn.facts().withProblem(Optional.empty()));
    }
    if (job instanceof Job.Checkpoint && turn.lease().token().isPresent()) {
      turn.checkpointedUnder(turn.lease().token().get());
    }
    if (job instanceof Job.Open) {
      turn.lease().token().ifPresent(token -> turn.reached(Milestone.OPENED, token));
    }
    if (job instanceof Job.Follow follow) {
      turn.become(turn.facts().following(Optional.of(follow)));
    }
    if (job instanceof Job.FetchWal fetch) {
      turn.facts()
          .cut()
          .filter(cut -> cut.revision().equals(fetch.revision()))
          .map(cut ->
              new NodeReport.Cut(cut.revision(), cut.request(), Optional.of(fetch.store().id())))
          .ifPresent(cut -> turn.become(turn.facts().with(cut)));
    }
    if (job instanceof Job.Ordered task) {
      turn.didTask(task.ordered());
    }
  }

  /**
   * Records and reports that the server admits clients, so that the poolers can log in while the
   * job is still verifying that {@code synchronous_standby_names} is in force.
   */
  static void openedDuringJob(AgentTurn turn) {
    if (turn.work().running().filter(running -> opens(running.job())).isPresent()) {
      opened(turn);
      turn.reportSoon();
    }
  }

  private static boolean opens(Job job) {
    return job instanceof Job.ApplySync apply && apply.opens();
  }

  /**
   * Records at once that the server admits clients. It does not wait for a probe to show that,
   * because the VIP and the poolers are waiting for this fact.
   */
  private static void opened(AgentTurn turn) {
    if (turn.status() == PostgresStatus.PRIMARY) {
      Observation open = turn.facts().observed().orElseThrow().opened();
      turn.become(turn.facts().seen(open, turn.now(), turn.now(), turn.setup().lease().patience()));
    }
  }

  /** Records the promotion as if a probe had seen it, so that no report still shows a standby. */
  private static void promoted(AgentTurn turn, JobResult.Promoted promoted) {
    turn.reached(Milestone.LEFT_RECOVERY, promoted.token());
    Observation before = turn.facts().observed().orElseThrow();
    PostgresView old = before.postgres();
    PostgresView primary =
        new PostgresView(
            PostgresStatus.PRIMARY,
            old.systemId(),
            new WalPosition(
                promoted.timeline(), Lsn.max(old.flushed().lsn(), promoted.endOfRecovery())),
            Lsn.max(old.replayed(), promoted.endOfRecovery()),
            true,
            List.of(),
            Optional.empty());
    Observation after = before.promoted(primary).withHistory(promoted.history());
    turn.become(turn.work().settled());
    turn.become(
        turn.facts()
            .seen(after, turn.now(), turn.now(), turn.setup().lease().patience())
            .with(
                new NodeReport.Promoted(
                    promoted.token(), promoted.timeline(), promoted.endOfRecovery())));
  }

  private static void stopped(
      AgentTurn turn, AgentState.Running running, JobResult.Stopped stopped) {
    turn.lease()
        .token()
        .ifPresent(token -> {
          NodeReport.Stopped end = new NodeReport.Stopped(token, stopped.shutdownCheckpointEnd());
          turn.become(turn.facts().with(end));
          turn.reached(Milestone.STOPPED, token);
        });
    turn.note("stopped for switchover revision=" + running.revision());
  }

  /**
   * Records a failure and schedules the retry. The delay doubles with each failure, up to 8 s.
   * After a failure that a retry cannot fix, the agent waits 30 s or until the desired state
   * changes. The failure is reported at the newest obeyed revision, even if the job began under an
   * older one: the job was not canceled, so the newest Instruction still wants it.
   */
  private static void failed(
      AgentTurn turn, AgentState.Running running, JobResult.Failed failed, AgentState.Work work) {
    int before = work.failures();
    Duration pause =
        failed.retry()
            ? FIRST_RETRY.multipliedBy(1L << Math.min(before, MAX_DOUBLINGS))
            : Duration.ofSeconds(30);
    MonotonicTime notBefore = turn.now().plus(pause);
    turn.become(work.failed(turn.now(), notBefore));
    turn.become(
        turn.facts()
            .withProblem(
                Optional.of(
                    new NodeReport.Problem(
                        turn.obeyed(), failed.code().text(), failed.message(), failed.retry()))));
    turn.warn(
        "job failed job=%s code=%s: %s"
            .formatted(AgentLog.describe(running.job()), failed.code(), failed.message()));
  }
}
