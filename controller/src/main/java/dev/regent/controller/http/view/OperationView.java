package dev.regent.controller.http.view;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SiteReport;
import dev.regent.protocol.SiteState;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.ScheduleEnd;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Scheduled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What became of a command, read from the ledger: every node tells the same, also after a restart.
 *
 * @param operation the revision at which the command was accepted
 * @param state scheduled, running, done, failed or cancelled
 * @param entries the command's own, and those up to its end, oldest first
 */
public record OperationView(String operation, String state, List<HistoryView.EntryView> entries) {
  private enum State {
    SCHEDULED,
    RUNNING,
    DONE,
    FAILED,
    CANCELLED
  }

  /** Empty when {@code history}, newest first, does not have that entry. */
  public static Optional<OperationView> of(Revision operation, List<Entry> history) {
    List<Entry> since =
        history.reversed().stream()
            .dropWhile(entry -> !entry.revision().equals(operation))
            .toList();
    if (since.isEmpty()) {
      return Optional.empty();
    }
    List<Entry> own = new ArrayList<>();
    State state =
        since.getFirst().event() instanceof LedgerEvent.CommandScheduled
            ? followScheduled(since, own)
            : follow(since, own);
    return Optional.of(
        new OperationView(
            operation.toString(), Words.of(state), own.stream().map(HistoryViews::entry).toList()));
  }

  private static State followScheduled(List<Entry> since, List<Entry> own) {
    Revision operation = since.getFirst().revision();
    own.add(since.getFirst());
    for (int i = 1; i < since.size(); i++) {
      Entry entry = since.get(i);
      if (entry.receipt(Scheduled.key(operation)).isPresent()) {
        return follow(since.subList(i, since.size()), own);
      }
      if (entry.event() instanceof LedgerEvent.ScheduleEnded ended
          && ended.operation().equals(operation)) {
        own.add(entry);
        return ended.end() == ScheduleEnd.CANCELLED ? State.CANCELLED : State.FAILED;
      }
    }
    return State.SCHEDULED;
  }

  private static State follow(List<Entry> since, List<Entry> own) {
    for (Entry entry : since) {
      own.add(entry);
      State state = hasMoved(own) ? State.DONE : judge(since.getFirst(), entry.state());
      if (state != State.RUNNING) {
        return state;
      }
    }
    return State.RUNNING;
  }

  /** The other site takes over with its best node, whichever of them was named. */
  private static boolean hasMoved(List<Entry> own) {
    return own.getFirst().event() instanceof LedgerEvent.SwitchoverStarted
        && own.getLast().state().site().flatMap(SiteState::upstream).isPresent()
        && own.stream()
            .flatMap(entry -> entry.state().site().stream())
            .anyMatch(site -> !site.isActive() && site.handOver().isPresent());
  }

  private static State judge(Entry begun, DatabaseState now) {
    return switch (begun.event()) {
      case LedgerEvent.SwitchoverStarted started -> serves(Optional.of(started.target()), now);
      case LedgerEvent.PrimaryRevoked revoked -> serves(revoked.preferred(), now);
      case LedgerEvent.PrimaryFenced _, LedgerEvent.SiteChanged _, LedgerEvent.ResumeRequested _ ->
          serves(Optional.empty(), now);
      case LedgerEvent.ModeOrdered order ->
          state(now.wantedMode() == order.mode(), now.mode() == order.mode());
      case LedgerEvent.OfMembers change -> ofMembers(change, begun.revision(), now);
      case LedgerEvent.Paused _,
          LedgerEvent.VoterReplaced _,
          LedgerEvent.OfSettings _,
          LedgerEvent.OfSchedule _,
          LedgerEvent.HookRan _,
          LedgerEvent.Genesis _,
          LedgerEvent.LeaderElected _,
          LedgerEvent.BootstrapStarted _,
          LedgerEvent.PrimaryGranted _,
          LedgerEvent.RestartPlanned _,
          LedgerEvent.Promoted _,
          LedgerEvent.SwitchoverAborted _,
          LedgerEvent.SyncPlanned _,
          LedgerEvent.SyncSetChanged _,
          LedgerEvent.Resumed _,
          LedgerEvent.ModeRelaxed _ ->
          State.DONE;
    };
  }

  private static State ofMembers(LedgerEvent.OfMembers change, Revision begun, DatabaseState now) {
    return switch (change) {
      case LedgerEvent.NodeAdded(var member, var _) -> votes(member.node(), member.votes(), now);
      case LedgerEvent.VoteOrdered order -> votes(order.node(), order.votes(), now);
      case LedgerEvent.NodeLeaving(var node, var _) ->
          now.member(node).isEmpty() ? State.DONE : state(now.isLeaving(node), false);
      case LedgerEvent.TaskOrdered order ->
          state(
              order.nodes().stream().allMatch(node -> now.member(node).isPresent()),
              order.nodes().stream()
                  .flatMap(node -> now.member(node).flatMap(Member::task).stream())
                  .noneMatch(task -> task.ordered().equals(begun)));
      case LedgerEvent.NodeTagged _,
          LedgerEvent.TaskEnded _,
          LedgerEvent.NodeRemoved _,
          LedgerEvent.MembersRecorded _,
          LedgerEvent.VoterAdded _,
          LedgerEvent.VoterRemoved _,
          LedgerEvent.VotersSettled _ ->
          State.DONE;
    };
  }

  private static State serves(Optional<NodeId> wanted, DatabaseState now) {
    Optional<NodeId> elsewhere =
        now.site().flatMap(SiteState::upstream).map(SiteReport.Primary::node);
    if (elsewhere.isPresent()) {
      return state(elsewhere.equals(wanted), true);
    }
    return now.phase() instanceof Phase.Primary primary
        ? state(wanted.stream().allMatch(primary.holder().node()::equals), true)
        : state(!(now.phase() instanceof Phase.Paused), false);
  }

  private static State votes(NodeId node, boolean wanted, DatabaseState now) {
    return state(
        now.member(node).filter(member -> member.votes() == wanted).isPresent(),
        now.voters().of(node).isPresent() == wanted);
  }

  private static State state(boolean isPossible, boolean isReached) {
    if (!isPossible) {
      return State.FAILED;
    }
    return isReached ? State.DONE : State.RUNNING;
  }
}
