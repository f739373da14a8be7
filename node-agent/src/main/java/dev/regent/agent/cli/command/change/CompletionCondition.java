package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.status.StatusText;
import java.util.Optional;

/** When a change that was accepted is finished. Looks at values only. */
enum CompletionCondition {
  /** Another node is the primary and serves. */
  OTHER_PRIMARY,
  /** A primary with a new token serves. */
  NEW_PRIMARY,
  /** A primary serves. */
  PRIMARY,
  PAUSED,
  /** The mode that was ordered is in force. */
  MODE,
  /** The profile is in the ledger, which puts it in force. */
  PROFILE,
  /** The node that was added is a witness, or streams from the primary. */
  MEMBER,
  /** The standby that was added streams from the primary, and has its vote. */
  VOTER,
  /** The node that was removed is none of the database's any more. */
  GONE,
  /** The node did what was ordered once, and serves or streams again. */
  TASK,
  /** Nothing follows the acceptance. */
  NONE;

  /** How far a change is. */
  sealed interface Progress {
    /** Under way. */
    record Going() implements Progress {}

    /** Finished as wished. */
    record Reached(String text) implements Progress {}

    /** Finished, but not as wished. */
    record Missed(String text) implements Progress {}

    /** A switchover was aborted, for a reason that only the history knows. */
    record Aborted(String text) implements Progress {}
  }

  /**
   * Judges a status.
   *
   * @param before the status from before the command
   * @param target the node that was asked for
   * @param now a status that knows of the command
   */
  Progress judge(JsonObject before, Optional<String> target, JsonObject now) {
    return switch (this) {
      case NONE -> new Progress.Reached("accepted");
      case PAUSED ->
          now.is("paused")
              ? new Progress.Reached("automatic failover is paused until you run regent resume")
              : new Progress.Going();
      case MODE -> mode(now);
      case PROFILE ->
          new Progress.Reached("the profile is now " + StatusText.profile(now).orElse("set"));
      case MEMBER -> member(target.orElse(""), now);
      case VOTER ->
          now.objects("voters").stream().anyMatch(voter -> voter.text("node").equals(target))
              ? member(target.orElse(""), now)
              : new Progress.Going();
      case TASK -> task(target.orElse(""), now);
      case GONE ->
          node(target.orElse(""), now).isEmpty()
              ? new Progress.Reached("%s was removed from the cluster".formatted(target.orElse("")))
              : new Progress.Going();
      case PRIMARY -> serves(now) ? primary(target, now) : new Progress.Going();
      case NEW_PRIMARY ->
          serves(now) && !now.text("token").equals(before.text("token"))
              ? primary(target, now)
              : new Progress.Going();
      case OTHER_PRIMARY -> switched(before, target, now);
    };
  }

  private static Optional<JsonObject> node(String name, JsonObject now) {
    return now.objects("nodes").stream()
        .filter(node -> node.text("node").equals(Optional.of(name)))
        .findFirst();
  }

  private static Progress member(String name, JsonObject now) {
    return node(name, now)
        .filter(node -> node.shown("role").equals("witness") || node.is("streaming"))
        .<Progress>map(node ->
            new Progress.Reached(
                "%s has joined the cluster as a %s".formatted(name, node.shown("role"))))
        .orElseGet(Progress.Going::new);
  }

  private static Progress task(String name, JsonObject now) {
    return node(name, now)
        .filter(node -> node.text("task").isEmpty() && node.is("reportFresh"))
        .filter(node -> node.is("streaming") || node.is("writable"))
        .<Progress>map(_ -> new Progress.Reached("%s is running again".formatted(name)))
        .orElseGet(Progress.Going::new);
  }

  private static Progress mode(JsonObject now) {
    boolean going = now.object("sync").flatMap(sync -> sync.text("orderedMode")).isPresent();
    return going
        ? new Progress.Going()
        : new Progress.Reached("replication mode %s is in effect".formatted(now.shown("mode")));
  }

  private static Progress switched(JsonObject before, Optional<String> target, JsonObject now) {
    if (now.text("upstream").isPresent()) {
      return new Progress.Reached(now.shown("upstream") + " is the primary, at the other site");
    }
    if (!serves(now)) {
      return new Progress.Going();
    }
    String text =
        now.text("token").equals(before.text("token")) ? "still the primary" : "the primary again";
    return now.text("primary").equals(before.text("primary"))
        ? new Progress.Aborted(
            "the switchover was aborted and %s is %s".formatted(now.shown("primary"), text))
        : primary(target, now);
  }

  private static Progress primary(Optional<String> target, JsonObject now) {
    String primary = now.shown("primary");
    String text = "%s is the primary, on timeline %s".formatted(primary, now.shown("timeline"));
    return target.filter(wanted -> !wanted.equals(primary)).isPresent()
        ? new Progress.Missed("%s, not %s; see regent history".formatted(text, target.get()))
        : new Progress.Reached(text);
  }

  /** The ledger names a primary, and its PostgreSQL is writable and open. */
  private static boolean serves(JsonObject now) {
    return now.shown("phase").equals("primary")
        && now.objects("nodes").stream()
            .filter(node -> node.text("node").equals(now.text("primary")))
            .anyMatch(node -> node.is("reportFresh") && node.is("writable") && node.is("open"));
  }
}
