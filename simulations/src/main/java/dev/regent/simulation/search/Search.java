package dev.regent.simulation.search;

import dev.regent.simulation.search.keeper.KeeperSpace;
import dev.regent.simulation.search.lease.LeaseSpace;
import dev.regent.simulation.search.ledger.LedgerSpace;
import dev.regent.simulation.search.model.Bounds;
import dev.regent.simulation.search.model.DecisionFunctions;
import dev.regent.simulation.search.model.KeeperBounds;
import dev.regent.simulation.search.model.LeaseBounds;
import dev.regent.simulation.search.model.LedgerBounds;
import dev.regent.simulation.search.state.Space;

/** The entry point of the exhaustive search, which visits every state within bounds once. */
public final class Search {
  private Search() {}

  /** Receives periodic progress reports. It has no influence on the search. */
  @FunctionalInterface
  public interface Watch {
    void seen(long visited, long waiting);
  }

  /**
   * Searches the states that the real code of Regent's voters, agents and guards can reach. The
   * same bounds give the same outcome.
   */
  public static SearchOutcome run(Bounds bounds) {
    return run(bounds, DecisionFunctions.REAL);
  }

  /** Searches like {@link #run(Bounds)}, and reports the progress. */
  public static SearchOutcome run(Bounds bounds, Watch watch) {
    return run(bounds, DecisionFunctions.REAL, watch);
  }

  static SearchOutcome run(Bounds bounds, DecisionFunctions core) {
    return run(bounds, core, (_, _) -> {});
  }

  private static SearchOutcome run(Bounds bounds, DecisionFunctions core, Watch watch) {
    Space space =
        switch (bounds) {
          case LedgerBounds ledger -> new LedgerSpace(ledger, core);
          case KeeperBounds keeper -> new KeeperSpace(keeper);
          case LeaseBounds lease -> new LeaseSpace(lease, core);
        };
    return Explorer.explore(space, bounds.mostStates(), watch);
  }
}
