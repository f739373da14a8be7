package dev.regent.simulation.checks;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * I4: the committed ledger is a single history. This check collects the entries that a leader
 * considers or announces as committed. A revision must have one content, and every committed entry
 * must descend from all committed entries with a lower revision.
 */
public final class LinearLedgerCheck implements WorldProbe {
  private final SortedMap<Revision, Entry> known = new TreeMap<>();
  private final TreeMap<Revision, Entry> committed = new TreeMap<>();
  private Optional<Entry> newest = Optional.empty();

  @Override
  public void stored(NodeId node, JournalEvent event) {
    if (event instanceof JournalEvent.EntryAccepted(Entry entry)) {
      Entry before = known.putIfAbsent(entry.revision(), entry);
      if (before != null && !before.equals(entry)) {
        throw new Violation("I4: two contents of " + entry.revision() + ": " + before + entry);
      }
    }
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    if (state.leadership() instanceof Leadership.Leading leading
        && leading.active()
        && !committed.containsKey(leading.committed().revision())) {
      commit(node, leading.committed());
    }
  }

  @Override
  public void claimed(NodeId leader, Revision revision) {
    Entry entry = known.get(revision);
    if (entry != null && !committed.containsKey(revision)) {
      commit(leader, entry);
    }
  }

  /**
   * Records an entry as committed, together with its ancestors. That includes ancestors whose own
   * leader never learned that they were committed.
   */
  private void commit(NodeId leader, Entry entry) {
    List<Entry> line = new ArrayList<>();
    Entry next = entry;
    while (next != null && committed.putIfAbsent(next.revision(), next) == null) {
      known.putIfAbsent(next.revision(), next);
      line.add(next);
      next = known.get(next.previous());
    }
    newest = Optional.of(committed.lastEntry().getValue());
    for (Entry each : line) {
      Optional.ofNullable(committed.lowerEntry(each.revision()))
          .ifPresent(below -> requireDescent(leader, each, below.getValue()));
      Optional.ofNullable(committed.higherEntry(each.revision()))
          .ifPresent(above -> requireDescent(leader, above.getValue(), each));
    }
  }

  private void requireDescent(NodeId leader, Entry later, Entry earlier) {
    Entry at = later;
    while (at.revision().isAbove(earlier.revision())) {
      Entry before = known.get(at.previous());
      if (before == null) {
        break;
      }
      at = before;
    }
    if (!at.revision().equals(earlier.revision())) {
      throw new Violation(
          "I4: at leader %s, committed %s does not descend from committed %s"
              .formatted(leader, later.revision(), earlier));
    }
  }

  public boolean isCommitted(Revision revision) {
    return committed.containsKey(revision);
  }

  public Optional<Entry> entry(Revision revision) {
    return Optional.ofNullable(committed.get(revision));
  }

  /**
   * Returns whether the mode was asynchronous in the last committed state whose primary, promoted
   * or only granted, had this timeline. The current mode is not used, because a machine that wakes
   * up from a freeze knows nothing of later changes of the mode.
   */
  boolean isAsynchronousOn(TimelineId timeline) {
    return committed.descendingMap().values().stream()
        .map(Entry::state)
        .filter(state ->
            switch (state.phase()) {
              case Phase.Granted granted -> granted.timeline().equals(timeline);
              case Phase.Primary primary -> primary.timeline().equals(timeline);
              case Phase.SwitchingOver switching -> switching.timeline().equals(timeline);
              case Phase.Vacant _, Phase.Standby _, Phase.Bootstrapping _, Phase.Revoked _ -> false;
              case Phase.Paused _, Phase.Resuming _ -> false;
            })
        .findFirst()
        .filter(state -> !state.isSynchronous())
        .isPresent();
  }

  /**
   * Returns the point-in-time restore whose restored backup was to be promoted onto this timeline,
   * if there is one.
   */
  Optional<Restore> restoreGranted(TimelineId timeline) {
    return committed.values().stream()
        .map(Entry::state)
        .filter(DatabaseState::isSwitchingToRestore)
        .filter(
            state -> state.phase() instanceof Phase.Granted it && it.timeline().equals(timeline))
        .findFirst()
        .flatMap(DatabaseState::restore);
  }

  /** Returns whether the promotion onto this timeline was committed, and completed a restore. */
  boolean isRestoredOn(TimelineId timeline) {
    return restores().completed().stream().anyMatch(one -> one.promoted().equals(timeline));
  }

  /**
   * Returns whether a completed restore has replaced this timeline, by promoting a restored backup
   * onto a higher one.
   */
  boolean isReplaced(TimelineId timeline) {
    return restores().completed().stream().anyMatch(one -> one.promoted().compareTo(timeline) > 0);
  }

  private Restores restores() {
    return newest.flatMap(entry -> entry.state().restores()).orElse(Restores.NONE);
  }

  /** Returns the newest committed entry. */
  public Optional<Entry> newest() {
    return newest;
  }

  /** Returns all committed entries in order. */
  public List<Entry> all() {
    return new ArrayList<>(committed.values());
  }
}
