package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.controller.http.view.text.TimeText;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** The time of {@code --at}. Without a zone it is that of the machine where it is typed. */
final class ScheduledTime {
  private ScheduledTime() {}

  static Optional<Instant> of(Arguments arguments) {
    return arguments
        .value(ChangeDefinition.AT.name())
        .flatMap(text -> parse(text, ZonedDateTime.now(ZoneId.systemDefault())));
  }

  static Optional<String> problem(Arguments arguments) {
    return arguments
        .value(ChangeDefinition.AT.name())
        .filter(_ -> of(arguments).isEmpty())
        .map("--at must be a time such as 02:00 or 2027-01-31T02:00+01:00, got: %s"::formatted);
  }

  /** A time of day is its next one. */
  static Optional<Instant> parse(String text, ZonedDateTime now) {
    try {
      if (text.contains("-")) {
        return TimeText.parse(text)
            .or(() ->
                Optional.of(
                    LocalDateTime.parse(text.replace(' ', 'T')).atZone(now.getZone()).toInstant()));
      }
      LocalTime time = LocalTime.parse(text);
      return Optional.of(now.plusDays(now.with(time).isAfter(now) ? 0 : 1).with(time).toInstant());
    } catch (DateTimeParseException otherForm) {
      return Optional.empty();
    }
  }

  static int scheduled(OutcomeReporter outcome, Instant at, ApiRevision operation) {
    return outcome.end(
        OutcomeReporter.End.ACCEPTED,
        "scheduled for %s; to cancel it, run regent cancel --operation %s"
            .formatted(at, operation));
  }
}
