package dev.regent.controller.http.view;

import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import java.util.Comparator;
import java.util.Optional;

/** Computes the nodes' WAL positions and their replication lag. */
public final class Positions {
  private Positions() {}

  /**
   * Returns the position from which lag is measured: the one in the primary's last report or, if
   * there is no such report, the highest that any node has reported. It is empty if that position
   * is unknown.
   */
  public static Optional<Lsn> reference(VoterState voter) {
    return voter
        .replica()
        .state()
        .flatMap(state -> primaryOf(state))
        .flatMap(voter.observations()::report)
        .map(heard -> heard.what().postgres().rank())
        .or(() -> highest(voter))
        .filter(Positions::isKnown)
        .map(WalPosition::lsn);
  }

  /** Returns the node that the ledger names as the primary. */
  public static Optional<NodeId> primaryOf(DatabaseState state) {
    return PhaseView.of(state.phase()).primary();
  }

  private static Optional<WalPosition> highest(VoterState voter) {
    return voter.observations().reports().values().stream()
        .map(Observations.Heard<NodeReport>::what)
        .map(report -> report.postgres().rank())
        .max(Comparator.naturalOrder());
  }

  private static boolean isKnown(WalPosition position) {
    return !position.equals(WalPosition.NONE);
  }

  /** Returns the bytes that the node has not received yet, which is never negative. */
  public static Optional<Long> lagBytes(Optional<Lsn> reference, PostgresView postgres) {
    return behind(reference, postgres.rank().lsn());
  }

  /** Returns the bytes that the node has not replayed yet, which is never negative. */
  public static Optional<Long> replayLagBytes(Optional<Lsn> reference, PostgresView postgres) {
    return behind(reference, postgres.replayed());
  }

  private static Optional<Long> behind(Optional<Lsn> reference, Lsn position) {
    return position.equals(Lsn.ZERO)
        ? Optional.empty()
        : reference.map(end -> Math.max(0L, end.bytesSince(position)));
  }
}
