package dev.regent.controller.http.view.history;

import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.ScheduleEnd;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.site.SiteReport;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.Backups;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Scheduled;
import dev.regent.protocol.upgrade.Upgrade;
import java.util.ArrayList;
import java.util.Iterator;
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

  /** A command that never ends would otherwise list every entry that follows it. */
  private static final int MAX_ENTRIES = 50;

  /**
   * Empty if {@code history}, ordered newest first, lacks that entry. The list is read from its
   * end, one entry at a time, and only until the outcome is known.
   */
  public static Optional<OperationView> of(Revision operation, List<Entry> history) {
    for (Iterator<Entry> later = history.reversed().iterator(); later.hasNext(); ) {
      Entry first = later.next();
      if (first.revision().equals(operation)) {
        List<HistoryView.EntryView> own = new ArrayList<>();
        State state =
            first.event() instanceof LedgerEvent.CommandScheduled
                ? followScheduled(first, later, own)
                : follow(first, later, own);
        return Optional.of(new OperationView(operation.toString(), Words.of(state), own));
      }
    }
    return Optional.empty();
  }

  private static State followScheduled(
      Entry first, Iterator<Entry> later, List<HistoryView.EntryView> own) {
    own.add(HistoryViews.entry(first));
    while (later.hasNext()) {
      Entry entry = later.next();
      if (entry.receipt(Scheduled.key(first.revision())).isPresent()) {
        return follow(entry, later, own);
      }
      if (entry.event() instanceof LedgerEvent.ScheduleEnded ended
          && ended.operation().equals(first.revision())) {
        own.add(HistoryViews.entry(entry));
        return ended.end() == ScheduleEnd.CANCELLED ? State.CANCELLED : State.FAILED;
      }
    }
    return State.SCHEDULED;
  }

  private static State follow(Entry first, Iterator<Entry> later, List<HistoryView.EntryView> own) {
    boolean isSwitchover = first.event() instanceof LedgerEvent.SwitchoverStarted;
    boolean leftSite = false;
    for (Entry entry = first; ; entry = later.next()) {
      if (own.size() == MAX_ENTRIES) {
        own.removeLast();
      }
      own.add(HistoryViews.entry(entry));
      Optional<SiteState> site = entry.state().site();
      leftSite |= site.filter(it -> !it.isActive() && it.handOver().isPresent()).isPresent();
      // The other site takes over with its best node, whichever node the command named.
      boolean hasMoved = isSwitchover && leftSite && site.flatMap(SiteState::upstream).isPresent();
      State state = hasMoved ? State.DONE : judge(first, entry.state());
      if (state != State.RUNNING || !later.hasNext()) {
        return state;
      }
    }
  }

  private static State ofUpgrade(UpgradeEvent begun, DatabaseState now) {
    Upgrade upgrade = now.upgrade().orElseThrow();
    boolean isReplicating = upgrade.stage() == Upgrade.Stage.REPLICATING;
    return switch (begun) {
      case UpgradeEvent.Started _ ->
          state(
              upgrade.stage() != Upgrade.Stage.ABORTED, upgrade.stage() == Upgrade.Stage.COMPLETED);
      case UpgradeEvent.StartedOnline _ -> state(upgrade.isReplicating(), isReplicating);
      case UpgradeEvent.ReplicationEnded _ -> state(true, !upgrade.isRunning());
      case UpgradeEvent _ -> serves(Optional.empty(), now);
    };
  }

  private static State judge(Entry begun, DatabaseState now) {
    return switch (begun.event()) {
      case LedgerEvent.SwitchoverStarted started -> serves(Optional.of(started.target()), now);
      case LedgerEvent.PrimaryRevoked revoked -> serves(revoked.preferred(), now);
      case LedgerEvent.PrimaryFenced _, LedgerEvent.SiteChanged _, LedgerEvent.ResumeRequested _ ->
          serves(Optional.empty(), now);
      case LedgerEvent.ModeOrdered order ->
          state(now.wantedMode() == order.mode(), now.mode() == order.mode());
      case LedgerEvent.OfRestore _ -> ofRestore(begun, now);
      case UpgradeEvent event -> ofUpgrade(event, now);
      case LedgerEvent.OfMembers change -> ofMembers(change, begun.revision(), now);
      case LedgerEvent.OfBackups _ -> ofBackups(begun, now);
      case LedgerEvent.Paused _,
          LedgerEvent.VoterReplaced _,
          LedgerEvent.OfSettings _,
          LedgerEvent.OfSchedule _,
          LedgerEvent.ProfileChanged _,
          LedgerEvent.PoolerChanged _,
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

  /** An entry that ordered a backup has ended when that backup has. */
  private static State ofBackups(Entry begun, DatabaseState now) {
    Optional<Backups> backups = now.backups();
    Revision order = begun.revision();
    boolean failed =
        backups
            .flatMap(Backups::last)
            .filter(last -> last.order().equals(order) && !last.succeeded())
            .isPresent();
    return state(!failed, backups.filter(known -> known.isOrdered(order)).isEmpty());
  }

  /** An order is done when the copy is ready, and an acceptance when the copy is promoted. */
  private static State ofRestore(Entry begun, DatabaseState now) {
    Optional<Revision> id = begun.state().restore().map(Restore::id);
    Optional<Restore.Stage> stage =
        now.restore().filter(one -> id.equals(Optional.of(one.id()))).map(Restore::stage);
    boolean isPossible =
        stage
            .filter(one -> !(one instanceof Restore.Failed || one instanceof Restore.Abandoned))
            .isPresent();
    if (begun.event() instanceof LedgerEvent.RestoreAccepted) {
      boolean isDone = now.restores().flatMap(Restores::lastCompleted).equals(id);
      return state(isPossible || isDone, isDone);
    }
    return begun.event() instanceof LedgerEvent.RestoreOrdered
        ? state(isPossible, stage.filter(Restore.Ready.class::isInstance).isPresent())
        : State.DONE;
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
          LedgerEvent.ClusterRecovered _,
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
