package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.terminal.Units;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How long a command waits. A limit that the operator has given is fixed. A default limit counts
 * from the last progress of a long step, such as a copy or a recovery. All times are measured from
 * the start of the command.
 */
public final class Patience {
  /**
   * A long step can advance without a rise in its byte count. It then counts as advancing if its
   * node has reported progress within this time, and the step has run for longer than any earlier
   * attempt at it.
   */
  private static final long RECENT_MILLIS = 5_000;

  private final Duration limit;
  private final boolean isFixed;
  private final Map<String, Long> furthest = new HashMap<>();
  private Optional<String> subject = Optional.empty();
  private Duration start = Duration.ZERO;

  private Patience(Duration limit, boolean isFixed) {
    this.limit = limit;
    this.isFixed = isFixed;
  }

  /** Returns a default limit, for a command that has no {@code --timeout}. */
  public static Patience of(Duration usual) {
    return new Patience(usual, false);
  }

  static Patience of(Arguments arguments, Duration usual) {
    return arguments
        .value(ChangeDefinition.TIMEOUT.name())
        .flatMap(Units::duration)
        .map(given -> new Patience(given, true))
        .orElseGet(() -> of(usual));
  }

  /** Counts the limit from this time, and not from the start of the command. */
  Patience from(Duration elapsed) {
    start = elapsed;
    return this;
  }

  /**
   * If the command names a node, counts only the long steps of that node, of the primary, and of a
   * node that is about to become the primary.
   */
  Patience about(Optional<String> node) {
    subject = node;
    return this;
  }

  /** Returns the time at which the wait ends, unless a step advances before then. */
  Duration end() {
    return start.plus(limit);
  }

  public boolean isOver(Duration elapsed) {
    return elapsed.compareTo(end()) >= 0;
  }

  /** Starts the limit again if the status shows that a step advances. */
  public void saw(JsonObject status, Duration elapsed) {
    if (isFixed) {
      return;
    }
    for (JsonObject node : status.objects("nodes")) {
      if (node.is("reportFresh") && concerns(status, node.text("node")) && advances(node)) {
        start = elapsed;
      }
    }
  }

  private boolean concerns(JsonObject status, Optional<String> node) {
    return subject.isEmpty()
        || node.equals(subject)
        || node.equals(status.text("primary"))
        || node.equals(status.text("target"));
  }

  /**
   * Returns whether the node's long step is making progress. The status of release 0.4.0 has only
   * the field {@code copy} instead of {@code progress}.
   */
  private boolean advances(JsonObject node) {
    Optional<JsonObject> shown = node.object("progress").or(() -> node.object("copy"));
    if (shown.isEmpty() || Boolean.FALSE.equals(shown.get().fields().get("gaining"))) {
      return false;
    }
    JsonObject step = shown.get();
    String name = node.shown("node") + " " + step.shown("step");
    boolean isFurther = exceeds(name, step, "doneBytes");
    boolean isLonger = exceeds(name, step, "sinceMs");
    return isFurther || (isLonger && step.number("stillMs").orElse(0L) < RECENT_MILLIS);
  }

  /**
   * Returns whether the field is higher than ever before in this step. A repeated attempt thus
   * counts as progress only once it gets further than the earlier ones, so that a step that keeps
   * failing does not prolong the wait.
   */
  private boolean exceeds(String name, JsonObject step, String field) {
    long value = step.number(field).orElse(0L);
    String key = name + " " + field;
    boolean exceeds = value > furthest.getOrDefault(key, 0L);
    furthest.merge(key, value, Math::max);
    return exceeds;
  }
}
