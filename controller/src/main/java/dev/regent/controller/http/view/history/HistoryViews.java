package dev.regent.controller.http.view.history;

import dev.regent.controller.http.view.EventText;
import dev.regent.controller.http.view.PhaseView;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.http.view.history.HistoryView.EntryView;
import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import java.util.List;
import java.util.Optional;

/** Describes ledger entries for the history routes. */
public final class HistoryViews {
  private HistoryViews() {}

  /**
   * Returns a history without entries, with only the fields that describe the node and the cluster.
   */
  public static HistoryView head(VoterState voter, MonotonicTime now) {
    Quorum quorum = Quorum.of(voter, now);
    return new HistoryView(
        voter.setup().database().name().name(),
        voter.setup().self().name(),
        quorum.held(),
        quorum.reason(),
        cluster(voter),
        false,
        Optional.empty(),
        List.of());
  }

  private static HistoryView.ClusterSummary cluster(VoterState voter) {
    VoterSetup setup = voter.setup();
    return new HistoryView.ClusterSummary(
        setup.order().stream().filter(node -> !setup.isWitness(node)).map(NodeId::name).toList(),
        setup.order().stream().filter(setup::isWitness).map(NodeId::name).toList(),
        Words.of(voter.replica().mode(setup.database().mode())),
        voter.replica().confirmations(setup.database().confirmations()),
        setup.lease().suspectTime().toMillis());
  }

  /** Returns what the history would say about an event if it came next. */
  public static EntryView planned(Entry now, LedgerEvent next) {
    return entry(
        new Entry(
            now.revision(),
            now.previous(),
            next,
            now.state(),
            now.at(),
            now.turns(),
            Optional.empty()));
  }

  /** Describes one entry. */
  public static EntryView entry(Entry entry) {
    EventText text = EventTexts.of(entry);
    return new EntryView(
        entry.revision().toString(),
        text.event(),
        text.node().map(NodeId::name),
        text.reason(),
        text.why(),
        text.details(),
        entry.at().toString(),
        PhaseView.of(entry.state().phase()).name());
  }
}
