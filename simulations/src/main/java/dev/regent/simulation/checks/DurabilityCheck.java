package dev.regent.simulation.checks;

import dev.regent.config.settings.check.Violation;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.VoterSet;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the durability rules of the ledger.
 *
 * <ul>
 *   <li>A voter sends no promise or acknowledgment before it has stored the corresponding record
 *       (L1, L2).
 *   <li>An entry that a leader considers committed is on the disks of a majority of the voters. For
 *       a change of voters, that is a majority of the old set (L3, L6). The entry of a disaster
 *       recovery needs only the disk of the one surviving node (L9).
 *   <li>Before a genesis is sent, every voter that it names has confirmed the list of voters on
 *       disk (L6).
 *   <li>Two changes of voters are at least one TTL apart (L7).
 * </ul>
 */
public final class DurabilityCheck implements WorldProbe {
  private final World world;
  private final SortedMap<Revision, List<Voter>> stored = new TreeMap<>();
  private final SortedMap<Revision, Entry> entries = new TreeMap<>();
  private final SortedSet<String> confirmed = new TreeSet<>();
  private Revision counted = Revision.NONE;
  private Revision claimed = Revision.NONE;
  private long votersChanged = Long.MIN_VALUE / 2;

  public DurabilityCheck(World world) {
    this.world = world;
  }

  @Override
  public void sent(Envelope envelope) {
    if (envelope.message() instanceof Message.Form form && form.exchange() > 0) {
      requireConfirmations(form);
    }
    Replica disk = world.node(envelope.from()).disk().recovered();
    boolean kept =
        switch (envelope.message()) {
          case Message.Prepare prepare -> !prepare.term().isAbove(disk.promised());
          case Message.Promise promise -> !promise.term().isAbove(disk.promised());
          case Message.Accepted accepted -> !accepted.revision().isAbove(disk.acceptedRevision());
          case Message.VectorConfirmed done ->
              disk.confirmed().filter(on -> on.exchange() >= done.exchange()).isPresent();
          case Message other -> true;
        };
    if (!kept) {
      throw new Violation("L1, L2: sent before it is on disk: " + envelope);
    }
  }

  private void requireConfirmations(Message.Form form) {
    for (Voter voter : form.genesis().state().voters().voters()) {
      if (!confirmed.contains(voter.node() + vector(form.genesis().state().voters().voters()))) {
        throw new Violation("L6: a genesis that %s did not confirm: %s".formatted(voter, form));
      }
    }
  }

  private static String vector(List<Voter> voters) {
    return voters.stream()
        .map(voter -> voter.node() + "=" + voter.incarnation())
        .sorted()
        .collect(Collectors.joining(",", " ", ""));
  }

  @Override
  public void stored(NodeId node, JournalEvent event) {
    if (event instanceof JournalEvent.VectorConfirmed done) {
      confirmed.add(node + vector(done.vector()));
    }
    if (event instanceof JournalEvent.EntryAccepted(Entry entry)) {
      entries.put(entry.revision(), entry);
      stored
          .computeIfAbsent(entry.revision(), revision -> new ArrayList<>())
          .add(world.node(node).disk().recovered().signature());
    }
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    if (state.leadership() instanceof Leadership.Leading leading
        && leading.active()
        && leading.committed().revision().isAbove(counted)) {
      counted = leading.committed().revision();
      count(node, leading.committed());
    }
  }

  /** Checks an entry that a leader announces to others as committed. */
  @Override
  public void claimed(NodeId leader, Revision revision) {
    if (revision.isAbove(claimed) && entries.containsKey(revision)) {
      claimed = revision;
      requireVotes(leader, entries.get(revision));
    }
  }

  private void count(NodeId leader, Entry entry) {
    requireVotes(leader, entry);
    boolean votersChange =
        entry.event() instanceof LedgerEvent.VoterReplaced
            || entry.event() instanceof LedgerEvent.VoterAdded
            || entry.event() instanceof LedgerEvent.VoterRemoved;
    if (votersChange) {
      requirePause(entry);
    }
  }

  private void requireVotes(NodeId leader, Entry entry) {
    Entry before = entries.getOrDefault(entry.previous(), entry);
    boolean isRecovery = entry.event() instanceof LedgerEvent.ClusterRecovered;
    VoterSet electorate = (isRecovery ? entry : before).state().voters();
    List<Voter> have = stored.getOrDefault(entry.revision(), List.of());
    if (!Majority.of(electorate, one -> have.stream().anyMatch(one::isSame))) {
      throw new Violation(
          "L3, L6: %s takes %s for committed with %s of %s"
              .formatted(leader, entry.revision(), have, electorate));
    }
  }

  /**
   * Checks that two changes of voters are one TTL apart (L7), allowing for a leader's clock that is
   * faster than virtual time.
   */
  private void requirePause(Entry entry) {
    long pause = world.now() - votersChanged;
    LeaseTimings lease =
        entry
            .state()
            .profile()
            .map(order -> Profile.of(order.name()))
            .orElse(world.settings().profile())
            .lease();
    if (pause < lease.holderValidity().toNanos()) {
      throw new Violation("L7: voters change again after %d ns: %s".formatted(pause, entry));
    }
    votersChanged = world.now();
  }
}
