package dev.regent.controller.http.view;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The body of {@code GET /api/v1/databases}: a summary of all databases of the cluster.
 *
 * @param version the release that the answering node runs
 * @param nodes the address at which each node answers HTTP
 */
public record SummaryView(
    String answeredBy, String version, SortedMap<String, String> nodes, List<Line> databases) {

  /** One database; the fields are those of {@link StatusView}. */
  public record Line(
      String name,
      boolean quorum,
      String quorumReason,
      String mode,
      String phase,
      Optional<String> primary,
      Optional<String> leader,
      boolean redundant,
      boolean paused) {}

  /**
   * Returns the line of a database whose voter is down on this node, so that its phase is unknown.
   */
  public static Line down(String name, String reason) {
    return new Line(
        name,
        false,
        reason,
        "unknown",
        "unknown",
        Optional.empty(),
        Optional.empty(),
        false,
        false);
  }

  /** Summarizes the status of a database. */
  public static Line line(StatusView status) {
    return new Line(
        status.name(),
        status.quorum(),
        status.quorumReason(),
        status.mode(),
        status.phase(),
        status.primary(),
        status.leader(),
        status.redundant(),
        status.paused());
  }
}
