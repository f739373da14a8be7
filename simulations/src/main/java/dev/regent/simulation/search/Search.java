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

/** Every state within bounds, met once. Start here. */
public final class Search {
  private Search() {}

  /** Is told now and then how far a search is; it changes nothing. */
  @FunctionalInterface
  public interface Watch {
    void seen(long visited, long waiting);
  }

  /** Searches the real core. The same bounds give the same outcome. */
  public static SearchOutcome run(Bounds bounds) {
    return run(bounds, DecisionFunctions.REAL);
  }

  /** As {@link #run(Bounds)}, under somebody's eyes. */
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
