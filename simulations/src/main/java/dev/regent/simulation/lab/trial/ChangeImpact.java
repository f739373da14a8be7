package dev.regent.simulation.lab.trial;

import dev.regent.simulation.scenario.Times;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The effect of a command on clients, from its start until the cluster was redundant again.
 *
 * @param order the command as it was typed
 * @param effect what it did to the servers
 * @param byVip the longest time without an acknowledged write through the VIP
 * @param byHosts the same for the client with a multi-host connection string
 * @param reads the longest time without a read
 */
record ChangeImpact(
    String order, Effect effect, Duration took, Duration byVip, Duration byHosts, Duration reads) {
  /**
   * The longest pause between writes that does not count as an outage. The simulator's scenarios
   * are judged with the same limit.
   */
  private static final Duration UNNOTICED = Duration.ofMillis(500);

  /** The effect of a command on the servers, as far as writers notice it. */
  enum Effect {
    NONE,
    /** Another node becomes the primary. */
    HANDS_OVER
  }

  static String header() {
    return """
    | order | took | client by VIP | client by hosts | reads |
    |---|---|---|---|---|
    """;
  }

  /** Returns a row of the Markdown table, with a newline. */
  String line() {
    return "| `%s` | %s | %s | %s | %s |%n"
        .formatted(
            order,
            String.format(Locale.ROOT, "%.1fs", took.toMillis() / 1000.0),
            Times.text(byVip),
            Times.text(byHosts),
            Times.text(reads));
  }

  /**
   * Returns a complaint if the writers' outage was longer than the effect allows.
   *
   * @param handover the time that any change of primary may take, even on a busy machine
   */
  Optional<String> trouble(Duration handover) {
    Duration most =
        switch (effect) {
          case NONE -> UNNOTICED;
          case HANDS_OVER -> handover;
        };
    Duration longest = Stream.of(byVip, byHosts).max(Duration::compareTo).orElseThrow();
    return longest.compareTo(most) <= 0
        ? Optional.empty()
        : Optional.of(
            "%s: no write was acknowledged for %s, %s is the most"
                .formatted(order, Times.text(longest), Times.text(most)));
  }
}
