package dev.regent.simulation.lab.trial;

import dev.regent.simulation.scenario.Times;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What clients noticed of an order, from when it was given until the cell was redundant again.
 *
 * @param order as it was typed
 * @param effect what it did to the servers
 * @param byVip the longest time without an acknowledged write through the VIP
 * @param byHosts that of the client that knows all hosts
 * @param reads the longest time without a read
 */
record ChangeImpact(
    String order, Effect effect, Duration took, Duration byVip, Duration byHosts, Duration reads) {
  /** A client does not notice less: see {@code Judge}. */
  private static final Duration UNNOTICED = Duration.ofMillis(500);

  /** What an order does to the servers, as far as writers notice. */
  enum Effect {
    NONE,
    /** Another one is the primary. */
    HANDS_OVER
  }

  static String header() {
    return """
    | order | took | client by VIP | client by hosts | reads |
    |---|---|---|---|---|
    """;
  }

  /** A line of a Markdown table, with its end. */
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
   * Whether writers noticed more than they may, in words.
   *
   * @param handover what any change of the primary may take, on a busy machine, too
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
