package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.Waiter;
import dev.regent.agent.cli.command.change.OutcomeReporter.End;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Sends one command to the cluster, and reports the response. */
public record CommandCall(OutcomeReporter outcome, String path, String body) {
  /**
   * Sends the command, and returns the exit code.
   *
   * @param accepted continues after the command was committed at the given revision
   */
  public int give(ToIntFunction<ApiRevision> accepted) {
    ClusterClient nodes = outcome.request().nodes();
    return switch (nodes.command(path, body)) {
      case NodeReply.Unreachable _ ->
          outcome.end(End.UNREACHABLE, String.join("; ", nodes.failures()));
      case NodeReply.Silent(var node, var why) ->
          outcome.end(
              End.UNKNOWN,
              ("%s did not answer (%s); the command may have been"
                      + " carried out, so check regent history")
                  .formatted(node, why));
      case NodeReply.Answered answered when answered.code() == 202 -> {
        ApiRevision revision = ApiRevision.of(json(answered));
        outcome.accepted(revision.toString());
        yield accepted.applyAsInt(revision);
      }
      case NodeReply.Answered answered when answered.code() == 200 ->
          outcome.end(
              End.POSSIBLE,
              "dry run, nothing was changed; the command would succeed: "
                  + json(answered).shown("details"));
      case NodeReply.Answered answered -> refused(answered);
    };
  }

  /**
   * Sends the command, which must be a dry run, and reports only how it would change the set of
   * zones whose failure the cluster can survive.
   */
  void reportZoneEffect() {
    if (outcome.request().nodes().command(path, body) instanceof NodeReply.Answered answer) {
      json(answer).text("zoneEffect").ifPresent(text -> outcome.step("zones", text));
    }
  }

  /**
   * Sends the command, which must be a dry run, and repeats it while it is refused because a node
   * is unfit, until the calling command has run for the time {@code end}.
   */
  NodeReply untilFit(Duration end) {
    Waiter waiter = outcome.waiterUntil(end);
    while (true) {
      NodeReply reply = outcome.request().nodes().command(path, body);
      boolean isUnfit =
          reply instanceof NodeReply.Answered answer && answer.error().equals("unfit");
      if (!isUnfit || !waiter.pause()) {
        return reply;
      }
    }
  }

  private static JsonObject json(NodeReply.Answered answered) {
    return JsonObject.parse(answered.body()).orElseGet(() -> new JsonObject(Map.of()));
  }

  private int refused(NodeReply.Answered answered) {
    outcome.error(answered.error());
    List<String> failures = outcome.request().nodes().failures();
    return switch (answered.error()) {
      case "no-quorum", "down" -> outcome.end(End.NO_QUORUM, String.join("; ", failures));
      case String _
          when answered.code() == 404 && answered.message().startsWith("nothing is served at") ->
          outcome.end(
              End.REFUSED,
              ("%s does not know this command, so it probably runs an older release;"
                      + " upgrade Regent on all nodes first")
                  .formatted(answered.node()));
      case String _ when answered.isRefused() -> outcome.end(End.REFUSED, answered.message());
      default ->
          outcome.end(End.UNKNOWN, "HTTP %d: %s".formatted(answered.code(), answered.message()));
    };
  }
}
