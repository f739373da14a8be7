package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.TimeValue;
import java.time.Instant;
import java.util.Optional;

/**
 * Handles {@code --at}. A time without a zone is in the zone of the machine that runs the command.
 */
final class ScheduledTime {
  private ScheduledTime() {}

  static Optional<Instant> of(Arguments arguments) {
    return arguments.value(ChangeDefinition.AT.name()).map(TimeValue.UPCOMING::read);
  }

  static Optional<String> problem(Arguments arguments) {
    return arguments
        .value(ChangeDefinition.AT.name())
        .flatMap(text -> TimeValue.UPCOMING.problem(ChangeDefinition.AT, text));
  }

  static int scheduled(OutcomeReporter outcome, Instant at, ApiRevision operation) {
    return outcome.end(
        OutcomeReporter.End.ACCEPTED,
        "scheduled for %s; to cancel it, run regent cancel --operation %s"
            .formatted(at, operation));
  }
}
