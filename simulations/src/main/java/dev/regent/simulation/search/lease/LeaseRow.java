package dev.regent.simulation.search.lease;

import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.VoterSet;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.VoterSteps;
import dev.regent.simulation.search.state.SortedInts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The layout of the row of numbers that encodes a state of the lease search. */
final class LeaseRow {
  static final int VOTERS = Participants.NODES.size();
  static final int NODES = Participants.DATA_NODES.size();
  static final int TICKS = VOTERS + NODES;
  static final int COMMITTED = TICKS + 1;
  static final int CRASHES = TICKS + 2;
  static final int LOSSES = TICKS + 3;
  static final int ROUNDS = TICKS + 4;
  static final int RELEASES = ROUNDS + NODES;
  static final int POSTS = RELEASES + NODES;

  private LeaseRow() {}

  static int[] spending(int[] row, int bound) {
    return SortedInts.put(row, bound, row[bound] - 1);
  }

  /** Adds sent messages to a row. Returns the same row if it already has them all. */
  static int[] posting(int[] row, int[] more) {
    int[] posts = Arrays.copyOfRange(row, POSTS, row.length);
    int[] all = SortedInts.with(posts, more);
    if (all.length == posts.length) {
      return row;
    }
    int[] next = Arrays.copyOf(row, POSTS + all.length);
    System.arraycopy(all, 0, next, POSTS, all.length);
    return next;
  }

  /**
   * Adds messages that a node has sent at once, such as one round of lease requests, to a row. This
   * uses up one of the rounds that the counter at index {@code bound} still allows. If that counter
   * is 0, the messages are lost.
   */
  static int[] sending(int[] row, int bound, int[] more) {
    return more.length == 0 || row[bound] == 0 ? row : posting(spending(row, bound), more);
  }

  /** Returns the index of the last committed entry, which never decreases (L3, L6). */
  static int committed(int[] row, List<Entry> plot, VoterSteps voters) {
    int committed = row[COMMITTED];
    while (committed + 1 < plot.size() && isCommitted(row, committed + 1, plot, voters)) {
      committed++;
    }
    return committed;
  }

  /**
   * Returns whether a majority has accepted the entry at this index. The voters of the previous
   * entry count, so the old set decides on a change of voters.
   */
  private static boolean isCommitted(int[] row, int at, List<Entry> plot, VoterSteps voters) {
    VoterSet electorate = plot.get(at - 1).state().voters();
    List<Voter> acks = new ArrayList<>();
    for (int i = 0; i < VOTERS; i++) {
      Replica replica = voters.state(row[i]).replica();
      if (replica.isVoter() && !plot.get(at).revision().isAbove(replica.acceptedRevision())) {
        acks.add(replica.signature());
      }
    }
    return electorate.isMajority(acks);
  }
}
