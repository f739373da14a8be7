package dev.regent.simulation.search.model;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.Entry;
import java.util.List;

/** A change of the voters that is in progress when a ledger search begins (M1 to M5). */
public enum VoterChange {
  /** The three voters do not change. */
  NONE {
    @Override
    public List<NodeId> nodes() {
      return Participants.NODES;
    }

    @Override
    public Entry root() {
      return EntrySequence.grantedTo(Participants.B).promoted().last();
    }
  },
  /** A fourth node has the ledger and has been ordered to vote. */
  JOINS {
    @Override
    public Entry root() {
      return joining().last();
    }
  },
  /**
   * A fourth node has just been added to the voters, and the ledger has yet to learn that it votes.
   */
  SETTLES {
    @Override
    public Entry root() {
      return joining().added(Participants.C).last();
    }
  },
  /**
   * There are four voters, and w, which is one of the two candidates for leader, has been ordered
   * to stop voting.
   */
  LEAVES {
    @Override
    public Entry root() {
      return joining().added(Participants.C).settled().ordered(Participants.W, false).last();
    }
  };

  private static EntrySequence joining() {
    return EntrySequence.grantedTo(Participants.B)
        .promoted()
        .withMembers()
        .ordered(Participants.C, true);
  }

  /** Returns whether the newcomer still has to report how much of the ledger it has (M3). */
  public boolean isJoining() {
    return this == JOINS || this == SETTLES;
  }

  /** Returns the nodes that have the ledger. */
  public List<NodeId> nodes() {
    return Participants.EVERYBODY;
  }

  /** Returns the last entry that all nodes have at the start. */
  public abstract Entry root();
}
