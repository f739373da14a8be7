package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import java.util.List;

/** Tells the operator what a change of the members does to the zones that may fail. */
final class ZoneEffect {
  private static final List<String> COMMANDS =
      List.of("add-node", "remove-node", "give-vote", "take-vote", "set-node");

  private ZoneEffect() {}

  /** Returns whether the command can have such an effect on a cluster with this status. */
  static boolean isPossible(String command, JsonObject status) {
    return COMMANDS.contains(command) && status.object("zoneOutlook").isPresent();
  }

  /** Reports the effect that a dry run names. The command itself reports a refusal. */
  static void report(CommandCall dryRun) {
    if (dryRun.outcome().request().nodes().command(dryRun.path(), dryRun.body())
        instanceof NodeReply.Answered answer) {
      JsonObject.parse(answer.body())
          .flatMap(json -> json.text("zoneEffect"))
          .ifPresent(text -> dryRun.outcome().step("zones", text));
    }
  }
}
