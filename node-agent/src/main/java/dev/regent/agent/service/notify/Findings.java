package dev.regent.agent.service.notify;

import dev.regent.agent.service.notify.core.Announcer.Finding;
import dev.regent.agent.service.notify.core.PlannedWork;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.http.health.AlertView;
import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.voter.VoterHealthReport;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Member;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.state.DatabaseState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the alerts that {@code regent status} shows into findings, which are problems together with
 * their cause: a fault, or planned work such as a switchover.
 */
final class Findings {
  private final AtomicReference<PlannedWork> work = new AtomicReference<>(PlannedWork.NONE);

  /**
   * Notes which nodes are undergoing planned work. Call this for every new state of the voter,
   * because a switchover can be over within a second.
   */
  void observe(VoterState voter, MonotonicTime now) {
    voter
        .replica()
        .state()
        .ifPresent(state -> {
          Set<NodeId> workedOn = new HashSet<>(excused(voter, state));
          members(state)
              .filter(one -> one.task().filter(Findings::stopsPostgres).isPresent())
              .forEach(one -> workedOn.add(one.node()));
          Set<NodeId> dataNodes =
              voter.setup().database().dataNodes().stream()
                  .map(DataNodeSettings::node)
                  .collect(Collectors.toSet());
          work.updateAndGet(known -> known.after(state.phase(), workedOn, dataNodes, now));
        });
  }

  /**
   * Returns the current findings. Planned work counts as finished once the cluster is redundant, so
   * that a later fault is announced without delay.
   */
  List<Finding> of(VoterState voter, DatabaseState state, MonotonicTime now) {
    List<AlertView> alerts = StatusViews.alerts(voter, now);
    if (alerts.stream().noneMatch(Findings::isAboutRedundancy)) {
      work.set(PlannedWork.NONE);
    }
    PlannedWork known = work.get();
    return alerts.stream()
        .map(alert ->
            isAboutRedundancy(alert)
                ? known.explain(trouble(voter, state, now), alert.message())
                : known.explain(alert.problem(), alert.message(), state.phase()))
        .toList();
  }

  private static boolean isAboutRedundancy(AlertView alert) {
    return alert.code().equals(PlannedWork.NOT_REDUNDANT);
  }

  private static boolean stopsPostgres(NodeTask task) {
    return task.kind() != NodeTask.Kind.RELOAD;
  }

  private static Stream<Member> members(DatabaseState state) {
    return state.members().stream().flatMap(List::stream);
  }

  /**
   * Returns the nodes whose daemons may be down for a planned reason: removal, maintenance, a drain
   * or an announced stop.
   */
  private static Set<NodeId> excused(VoterState voter, DatabaseState state) {
    return Stream.concat(
            members(state)
                .filter(one ->
                    one.leaving()
                        || state.tags(one.node()).maintenance()
                        || state.isDrained(one.node()))
                .map(Member::node),
            voter.observations().reports().values().stream()
                .filter(heard -> heard.what().announcesStop())
                .map(heard -> heard.what().session().node()))
        .collect(Collectors.toSet());
  }

  private static PlannedWork.Trouble trouble(
      VoterState voter, DatabaseState state, MonotonicTime now) {
    Set<NodeId> unfit = new HashSet<>();
    Set<NodeId> lost = new HashSet<>();
    for (NodeView node : StatusViews.of(voter, now).nodes()) {
      if (!node.role().equals("witness") && !isWorking(node)) {
        unfit.add(new NodeId(node.node()));
        if (!node.reportFresh()) {
          lost.add(new NodeId(node.node()));
        }
      }
    }
    VoterHealthReport.of(voter, now).stream()
        .filter(health -> health.unable().isPresent())
        .forEach(health -> unfit.add(health.voter()));
    lost.removeAll(excused(voter, state));
    return new PlannedWork.Trouble(unfit, lost);
  }

  /**
   * Returns whether a data node works. A delayed standby counts even when it is not streaming,
   * because it does not stream all the time.
   */
  private static boolean isWorking(NodeView node) {
    return node.reportFresh()
        && (node.writable() || node.streaming() || node.delayMs().isPresent());
  }
}
