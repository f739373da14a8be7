package dev.regent.controller.http.view.history;

import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.DatabaseName;
import java.util.List;

/**
 * The body of {@code GET /api/v1/databases/NAME/milestones}. A milestone is a step that the
 * answering node took during a change of the primary. The list has those since its daemon started,
 * oldest first.
 */
public record MilestonesView(String name, String answeredBy, List<Line> milestones) {

  /**
   * One milestone.
   *
   * @param milestone its name, such as {@code left-recovery}
   * @param about the revision of the ledger entry that the step belongs to. For a step of the old
   *     or the new primary, it is that primary's fencing token.
   * @param at the time in ISO 8601 and UTC, on the answering node's wall clock
   */
  public record Line(String milestone, String about, String at) {}

  /** Builds the body from the recorded milestones of a database. */
  public static MilestonesView of(
      DatabaseName database, String self, List<Milestones.Reached> reached) {
    return new MilestonesView(
        database.name(),
        self,
        reached.stream()
            .map(one ->
                new Line(Words.of(one.milestone()), one.about().toString(), one.at().toString()))
            .toList());
  }
}
