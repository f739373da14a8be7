package dev.regent.simulation.search;

import dev.regent.simulation.search.model.Bounds;
import dev.regent.simulation.search.model.GrantSequence;
import dev.regent.simulation.search.model.KeeperBounds;
import dev.regent.simulation.search.model.LeaseBounds;
import dev.regent.simulation.search.model.LedgerBounds;
import dev.regent.simulation.search.model.VoterChange;
import java.util.List;
import java.util.stream.Stream;

/**
 * The layers of the protocol that are searched separately. Each has {@link Bounds} that keep its
 * search finite, such as the number of crashes.
 */
public enum Layer {
  /**
   * Checks that the committed ledger is a single history (I4), and the rules for electing a leader
   * and committing entries (L1 to L6).
   */
  LEDGER {
    @Override
    public List<Bounds> small() {
      return List.of(
          new LedgerBounds(VoterChange.NONE, 2, 0, 1, 0, false, MOST),
          new LedgerBounds(VoterChange.NONE, 2, 1, 0, 0, false, MOST),
          new LedgerBounds(VoterChange.NONE, 1, 0, 1, 1, false, MOST),
          new LedgerBounds(VoterChange.SETTLES, 1, 0, 0, 0, false, MOST),
          new LedgerBounds(VoterChange.LEAVES, 1, 0, 0, 0, false, MOST));
    }

    @Override
    public List<Bounds> large() {
      return List.of(
          new LedgerBounds(VoterChange.NONE, 2, 0, 1, 0, true, MOST),
          new LedgerBounds(VoterChange.NONE, 2, 1, 1, 0, false, MOST),
          new LedgerBounds(VoterChange.NONE, 1, 1, 1, 1, false, MOST),
          new LedgerBounds(VoterChange.JOINS, 1, 0, 0, 0, false, MOST));
    }
  },
  /**
   * Checks that at most one server is writable (I1), that no server stays writable past its lease
   * (I11), and the rules for granting and releasing the lease (V1 to V8).
   */
  LEASE {
    @Override
    public List<Bounds> small() {
      return List.of(
          lease(GrantSequence.FAILOVER, 1, 1, 0),
          lease(GrantSequence.FAILOVER, 0, 1, 1),
          lease(GrantSequence.FENCED, 0, 1, 1),
          lease(GrantSequence.REPLACEMENT, 0, 1, 0),
          lease(GrantSequence.LONGER, 0, 1, 0),
          lease(GrantSequence.PAUSE, 0, 1, 0));
    }

    @Override
    public List<Bounds> large() {
      return List.of(
          lease(GrantSequence.FAILOVER, 1, 2, 0),
          lease(GrantSequence.FAILOVER, 1, 1, 1),
          lease(GrantSequence.FENCED, 1, 1, 1),
          lease(GrantSequence.REPLACEMENT, 1, 1, 0),
          lease(GrantSequence.LONGER, 1, 1, 0),
          lease(GrantSequence.SHORTER, 0, 2, 0),
          lease(GrantSequence.PAUSE, 1, 2, 0));
    }
  },

  /**
   * Checks that one voter and its keeper together never grant the lease to two tokens at once (V1),
   * and the rules for the permit that they share (G1, G2).
   */
  KEEPER {
    @Override
    public List<Bounds> small() {
      return keepers(3, 1);
    }

    @Override
    public List<Bounds> large() {
      return keepers(6, 2);
    }
  };

  private static final long MOST = 20_000_000;

  /** Returns bounds that can be searched within a minute on one core. */
  public abstract List<Bounds> small();

  /** Returns bounds that can be searched within a few minutes and 3 GB. */
  public abstract List<Bounds> large();

  private static List<Bounds> keepers(int ticks, int faults) {
    return Stream.of(GrantSequence.values())
        .<Bounds>map(plot -> new KeeperBounds(plot, ticks, faults, MOST))
        .toList();
  }

  private static Bounds lease(GrantSequence plot, int ticks, int rounds, int crashes) {
    return new LeaseBounds(plot, 1, ticks, rounds, crashes, LeaseBounds.SLOWER, MOST);
  }
}
