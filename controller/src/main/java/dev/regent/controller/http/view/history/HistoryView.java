package dev.regent.controller.http.view.history;

import java.util.List;
import java.util.Optional;

/**
 * The body of {@code GET /api/v1/databases/NAME/history}, newest first.
 *
 * @param entries the entries in the answering node's own copy of the ledger, of which the newest
 *     may not be committed yet
 * @param cell the cluster in which the events happened; clients know the field by this name
 * @param missing whether this node lacks the older entries because it was down; another node may
 *     have them
 * @param next the revision before the oldest entry here, from which a client can continue; null if
 *     the list reaches the first entry of the ledger
 */
public record HistoryView(
    String name,
    String answeredBy,
    boolean quorum,
    String quorumReason,
    ClusterSummary cell,
    boolean missing,
    Optional<String> next,
    List<EntryView> entries) {

  /**
   * The current values of the settings that the simulator needs to replay this history.
   *
   * @param mode the replication mode, such as {@code availability}
   * @param confirmations how many standbys should confirm each commit in the synchronous modes
   * @param suspectTimeMs how long the primary must be silent before a voter suspects it
   */
  public record ClusterSummary(
      List<String> dataNodes,
      List<String> witnesses,
      String mode,
      int confirmations,
      long suspectTimeMs) {}

  /**
   * One entry of the history.
   *
   * @param event the name of the event, such as {@code primary-revoked}
   * @param node the node that the event concerns
   * @param reason the name of the reason, for an event that can have several
   * @param why the cause, in one sentence
   * @param details what changed, in plain words
   * @param at the time in ISO 8601 and UTC
   * @param phase the phase after the event
   */
  public record EntryView(
      String revision,
      String event,
      Optional<String> node,
      Optional<String> reason,
      String why,
      String details,
      String at,
      String phase) {}
}
