package dev.regent.controller.role.sync;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.wal.AcknowledgedPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Derives from a primary's report how far the acknowledged WAL reaches (A1). The result is never
 * beyond the WAL of the node that S2 would choose, so it delays no failover of intact nodes.
 */
public final class Acknowledgments {
  /**
   * The smallest size of a WAL page. WAL is flushed and sent up to the end of a record or of a
   * page. A position at the end of a page may lie inside a record, which a recovery discards.
   */
  private static final long PAGE_BYTES = 1024;

  private Acknowledgments() {}

  /**
   * Returns the position that a report shows. The primary must have obeyed exactly this entry,
   * because the entry says which standbys its commits wait for.
   */
  public static Optional<AcknowledgedPosition> shownBy(
      NodeReport report, Entry entry, DatabaseSettings settings) {
    DatabaseState state = entry.state();
    if (!report.obeyed().equals(entry.revision()) || !isServing(report, state)) {
      return Optional.empty();
    }
    Promotion last = state.lastPromoted().orElseThrow();
    Lsn confirmed = confirmed(report.postgres(), state.syncRule());
    long mayLose = state.isSynchronous() ? 0 : settings.maxLagBytes();
    // A standby at the start of the timeline has no record of that timeline yet.
    if (confirmed.bytesSince(last.endOfRecovery()) <= mayLose) {
      return Optional.empty();
    }
    var position = new WalPosition(last.timeline(), new Lsn(confirmed.value() - mayLose));
    return Optional.of(
        new AcknowledgedPosition(
            last.token(), state.systemId().orElseThrow(), position, state.isSynchronous()));
  }

  /**
   * Returns whether the report comes from the last promoted server. During a change to performance
   * mode, its commits no longer wait for the standbys among which a failover would choose.
   */
  private static boolean isServing(NodeReport report, DatabaseState state) {
    PostgresView server = report.postgres();
    boolean isPaused = state.phase() instanceof Phase.Paused;
    return server.status().isOutOfRecovery()
        && state.isLastPromoted(report.session().node())
        && (isPaused
            || state.phase() instanceof Phase.Primary
            || state.phase() instanceof Phase.SwitchingOver)
        && server.flushed().timeline().equals(state.lastPromoted().orElseThrow().timeline())
        && report.history().filter(own -> !(isPaused && own.promotedByHand())).isPresent()
        && !state.isRelaxing();
  }

  /** Returns the end of the last record that as many servers have flushed as the rule requires. */
  private static Lsn confirmed(PostgresView primary, SyncRule rule) {
    List<Lsn> ends = new ArrayList<>();
    for (PostgresView.WalSender sender : primary.walSenders()) {
      if (rule.required() == 0 || rule.standbys().contains(sender.node())) {
        ends.add(isRecordEnd(sender.flushed()) ? sender.flushed() : sender.replayed());
      }
    }
    if (rule.required() == 0 && isRecordEnd(primary.flushed().lsn())) {
      ends.add(primary.flushed().lsn());
    }
    ends.sort(Comparator.reverseOrder());
    int needed = Math.max(1, rule.required());
    return ends.size() < needed ? Lsn.ZERO : ends.get(needed - 1);
  }

  private static boolean isRecordEnd(Lsn flushed) {
    return flushed.value() % PAGE_BYTES != 0;
  }
}
