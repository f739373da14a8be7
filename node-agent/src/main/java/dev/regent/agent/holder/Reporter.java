package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reports this node's state to every voter, immediately after a change and once per renewal
 * interval.
 */
final class Reporter {
  private Reporter() {}

  static void act(AgentTurn turn) {
    AgentState.Reporting reporting = turn.reporting();
    Duration interval = turn.setup().lease().renewInterval();
    boolean due = reporting.due() || turn.now().isAtLeast(reporting.sentAt().plus(interval));
    boolean looked = turn.facts().observed().isPresent();
    if (!due || !looked) {
      if (due) {
        turn.become(new AgentState.Reporting(reporting.sequence(), turn.now(), false));
      }
      return;
    }
    long sequence = Math.max(reporting.sequence() + 1, turn.now().nanos());
    turn.become(new AgentState.Reporting(sequence, turn.now(), false));
    turn.effect(new AgentEffect.Broadcast(report(turn.state(), turn.now())));
  }

  /** Builds a report from the agent's current state. */
  static NodeReport report(AgentState state, MonotonicTime now) {
    Facts facts = state.facts();
    Observation observation = facts.observed().orElseThrow();
    return new NodeReport(
        state.session(),
        state.reporting().sequence(),
        state.obeyed(),
        state.paused(),
        patient(state, observation.postgres(), now),
        observation.directoryIntact(),
        observation.acceptsClients(),
        state.lease().token().filter(token -> state.lease().isLive(now)),
        state.lease().newestDead(),
        facts.cut(),
        facts.promoted(),
        facts.sync(),
        facts.stopped(),
        facts.problem(),
        leaderHeard(state.contact(), now),
        Optional.of(state.lease().answered()),
        Optional.of(facts.look()),
        Optional.of(observation.warnings()),
        observation.recovery().map(done -> recovery(facts, now)),
        facts.notWritableSince().map(since -> now.since(since).toMillis()),
        state.taskDone().filter(_ -> !awaitsProbe(state)),
        observation.copying(),
        state.setup().watchdogTtl(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(true),
        Optional.empty(),
        observation.relay(),
        observation.step(),
        observation.archivedTimeline(),
        observation.history());
  }

  private static Optional<NodeReport.LeaderHeard> leaderHeard(
      AgentState.Contact contact, MonotonicTime now) {
    long silentMillis = now.since(contact.heardAt()).toMillis();
    return contact.leader().map(_ -> new NodeReport.LeaderHeard(contact.term(), silentMillis));
  }

  /** Returns whether the last probe still shows the server as it was before a restart or reload. */
  private static boolean awaitsProbe(AgentState state) {
    return state
        .work()
        .last()
        .filter(last -> last.job() instanceof Job.Restart || last.job() instanceof Job.Reload)
        .filter(last -> state.facts().observedAt().isBefore(last.at()))
        .isPresent();
  }

  private static NodeReport.Recovery recovery(Facts facts, MonotonicTime now) {
    return new NodeReport.Recovery(
        facts.progress().bytesPerSecond(), facts.withoutProgress(now).toMillis());
  }

  /**
   * Returns the server's state for a report. An unresponsive server is at first reported as PRIMARY
   * if this node has the lease, and otherwise as STARTING, so that a short delay causes no role
   * change (I12). That lasts for {@code LeaseTimings.patience()}, the time for which Regent waits
   * for a slow server.
   */
  private static PostgresView patient(AgentState state, PostgresView view, MonotonicTime now) {
    boolean early =
        view.status() == PostgresStatus.UNRESPONSIVE
            && state
                .facts()
                .hungSince()
                .filter(since -> now.since(since).compareTo(state.setup().lease().patience()) < 0)
                .isPresent();
    boolean leads = state.lease().isLive(now);
    return early
        ? new PostgresView(
            leads ? PostgresStatus.PRIMARY : PostgresStatus.STARTING,
            view.systemId(),
            view.flushed(),
            view.replayed(),
            false,
            leads ? view.walSenders() : List.of(),
            Optional.empty())
        : view;
  }
}
