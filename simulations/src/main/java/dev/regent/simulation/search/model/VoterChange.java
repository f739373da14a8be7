package dev.regent.simulation.search.model;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.Entry;
import java.util.List;

/** A change of the voters that is ordered when a search of the ledger begins (M1 to M5). */
public enum VoterChange {
  /** The three voters stay. */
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
  /** A fourth node has the ledger, and is to vote. */
  JOINS {
    @Override
    public Entry root() {
      return joining().last();
    }
  },
  /** A fourth node has just been added to the voters, and the ledger is to learn that it votes. */
  SETTLES {
    @Override
    public Entry root() {
      return joining().added(Participants.C).last();
    }
  },
  /** One of four voters, which stands for leader, is to vote no more. */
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

  /** Whether the newcomer still has to say what it has (M3). */
  public boolean isJoining() {
    return this == JOINS || this == SETTLES;
  }

  /** Who has the ledger. */
  public List<NodeId> nodes() {
    return Participants.EVERYBODY;
  }

  /** The last entry that all of them have. */
  public abstract Entry root();
}
