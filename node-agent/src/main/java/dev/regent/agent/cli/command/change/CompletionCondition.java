package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.DataNodes;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.status.StatusText;
import dev.regent.protocol.report.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The condition under which an accepted change is complete. It performs no I/O. */
enum CompletionCondition {
  /** Another node is the primary and accepts clients. */
  OTHER_PRIMARY,
  /** A primary with a new fencing token accepts clients. */
  NEW_PRIMARY,
  /** A primary accepts clients. */
  PRIMARY,
  /**
   * The pause is stored, and every data node that is sending reports has confirmed that its agent
   * no longer manages PostgreSQL.
   */
  PAUSED,
  /** The requested replication mode is in effect. */
  MODE,
  /**
   * The timing profile, which sets the length of the lease, is stored in the ledger and is
   * therefore in force.
   */
  PROFILE,
  /** The node that was added is a witness with a vote, or streams from the primary. */
  MEMBER,
  /** The standby that was added streams from the primary, and has its vote. */
  VOTER,
  /** The removed node no longer belongs to the database cluster. */
  GONE,
  /**
   * The node has finished its restart or reinitialization, and accepts clients or streams again.
   */
  TASK,
  /** The nodes have reloaded their configuration files, and found no error in them. */
  RELOADED,
  /** The node has become a voter, or has ceased to be one, as requested. */
  VOTE,
  /**
   * The node's options are stored. If they exclude it from the synchronous set, commits no longer
   * wait for it.
   */
  OPTIONS,
  /** The drained nodes have no work left; see {@link DrainProgress}. */
  DRAINED,
  /** The change is complete as soon as it is accepted. */
  NONE;

  /** The progress of a change. */
  sealed interface Progress {
    /** The change is still in progress. */
    record Going() implements Progress {}

    /** The change has ended with the requested result. */
    record Reached(String text) implements Progress {}

    /**
     * The status shows nothing left to do, but it does not show whether the change was carried out.
     * The caller must look that up in the API's {@code operations} resource, which reports the
     * outcome of each accepted command.
     */
    record Unconfirmed(String text) implements Progress {}

    /**
     * The status shows remaining work, but only the API's {@code operations} resource can tell
     * whether the change has failed.
     */
    record InDoubt() implements Progress {}

    /** The change has ended, but not with the requested result. */
    record Missed(String text) implements Progress {}

    /**
     * A switchover was aborted. The status does not show why, so the caller must look the reason up
     * in the ledger's history.
     */
    record Aborted(String text) implements Progress {}
  }

  /**
   * Determines the progress of a change from a status.
   *
   * @param before the status from before the command
   * @param target the node that the command named
   * @param now a status that already includes the command
   */
  Progress judge(JsonObject before, Optional<String> target, JsonObject now) {
    String name = target.orElse("");
    return switch (this) {
      case NONE -> new Progress.Reached("accepted");
      case PAUSED -> paused(now);
      case RELOADED -> reloaded(DataNodes.of(before).only(target), DataNodes.of(now).only(target));
      case VOTE -> new Progress.Unconfirmed("the vote of %s has changed".formatted(name));
      case OPTIONS -> new Progress.Unconfirmed("the options of %s are set".formatted(name));
      case MODE -> mode(now);
      case DRAINED -> DrainProgress.of(target, now);
      case PROFILE ->
          new Progress.Reached("the profile is now " + StatusText.profile(now).orElse("set"));
      case MEMBER, VOTER -> member(name, now);
      case TASK -> task(name, now);
      case GONE ->
          node(name, now).isEmpty()
              ? new Progress.Reached(name + " was removed from the cluster")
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

  private static Progress paused(JsonObject now) {
    DataNodes nodes = DataNodes.of(now);
    return now.is("paused") && nodes.reporting().allMatch(node -> node.is("agentPaused"))
        ? new Progress.Reached(
            "automatic failover is paused until you run regent resume"
                + nodes
                    .silent()
                    .map("; that is not confirmed on %s, where no daemon answers"::formatted)
                    .orElse(""))
        : new Progress.Going();
  }

  /**
   * Determines the progress of a reload. The reload is reported as incomplete if a node was not
   * sending reports before the command, even if it is back now, because the coordinator does not
   * order such a node to reload.
   */
  private static Progress reloaded(DataNodes before, DataNodes now) {
    if (now.all().stream().anyMatch(node -> node.shown("task").equals("reload"))) {
      return new Progress.Going();
    }
    List<String> failures = new ArrayList<>(now.warnings(WarningCode.PG_HBA));
    now.warnings(WarningCode.SETTINGS).stream()
        .filter(warning -> warning.contains("PostgreSQL would not start"))
        .forEach(failures::add);
    before.silent().or(now::silent).map("no daemon answers on "::concat).ifPresent(failures::add);
    return failures.isEmpty()
        ? new Progress.Reached("the configuration is reloaded")
        : new Progress.Missed(
            "the reload is incomplete; correct this and repeat it: " + String.join("; ", failures));
  }

  private Progress member(String name, JsonObject now) {
    boolean votes =
        now.objects("voters").stream().anyMatch(voter -> voter.shown("node").equals(name));
    return node(name, now)
        .filter(node ->
            node.shown("role").equals("witness")
                ? votes
                : node.is("reportFresh") && node.is("streaming") && (votes || this != VOTER))
        .map(node -> "%s has joined the cluster as a %s".formatted(name, node.shown("role")))
        // The status lists a new voter before its vote counts, so the caller must still check in
        // the API's operations resource that the change is done.
        .<Progress>map(text -> votes ? new Progress.Unconfirmed(text) : new Progress.Reached(text))
        .orElseGet(Progress.Going::new);
  }

  private static Progress task(String name, JsonObject now) {
    return node(name, now)
        .filter(node -> node.text("task").isEmpty() && node.is("reportFresh"))
        .filter(node -> node.is("streaming") || (node.is("writable") && node.is("open")))
        .<Progress>map(_ -> new Progress.Unconfirmed("%s is running again".formatted(name)))
        .orElseGet(Progress.Going::new);
  }

  private static Progress mode(JsonObject now) {
    JsonObject sync = now.object("sync").orElseGet(() -> new JsonObject(Map.of()));
    long actual = sync.number("confirmations").orElse(0L);
    long wanted = sync.number("wantedConfirmations").orElse(0L);
    if (sync.text("orderedMode").isPresent()
        || actual < Math.min(wanted, sync.texts("members").size())) {
      return new Progress.Going();
    }
    String text = "replication mode %s is in effect".formatted(now.shown("mode"));
    return new Progress.Unconfirmed(
        actual >= wanted || now.shown("mode").equals("performance")
            ? text
            : "%s, but with only %d of %d synchronous standbys; see regent status"
                .formatted(text, actual, wanted));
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

  /** Returns whether the ledger names a primary whose server is writable and accepts clients. */
  static boolean serves(JsonObject now) {
    return now.shown("phase").equals("primary")
        && now.objects("nodes").stream()
            .filter(node -> node.text("node").equals(now.text("primary")))
            .anyMatch(node -> node.is("reportFresh") && node.is("writable") && node.is("open"));
  }
}
