package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.change.CompletionCondition.Progress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines from a status whether drained nodes still have work, that is, whether one of them is
 * the primary or the coordinator, holds the virtual IP address for read-only clients, or is in use
 * by the pooler. Whether commits still depend on a drained node is left to the caller, which learns
 * that from the API's {@code operations} resource.
 */
final class DrainProgress {
  private DrainProgress() {}

  /** Judges the node that the command named, or all drained nodes if it named a zone. */
  static Progress of(Optional<String> named, JsonObject status) {
    List<String> all =
        status.objects("nodes").stream()
            .filter(node -> node.texts("tags").contains("drained"))
            .map(node -> node.shown("node"))
            .toList();
    List<String> drained = named.map(List::of).orElse(all);
    boolean hasOtherVoter =
        status.objects("voters").stream().anyMatch(voter -> !all.contains(voter.shown("node")));
    Stream<String> busy =
        Stream.concat(
            Stream.of("primary", "readersAt", "leader")
                .filter(field -> hasOtherVoter || !field.equals("leader"))
                .flatMap(field -> status.text(field).stream()),
            status.object("pooler").stream().flatMap(DrainProgress::usedByPooler));
    return busy.anyMatch(drained::contains) || !CompletionCondition.serves(status)
        ? new Progress.InDoubt()
        : new Progress.Unconfirmed(
            "%s %s drained, and %s is the primary"
                .formatted(
                    String.join(", ", drained),
                    drained.size() == 1 ? "is" : "are",
                    status.shown("primary")));
  }

  private static Stream<String> usedByPooler(JsonObject pooler) {
    return Stream.of(
            pooler.text("addressHolder").stream(),
            pooler.objects("ports").stream().flatMap(port -> port.text("target").stream()),
            pooler.objects("checks").stream()
                .filter(check -> check.is("passes"))
                .map(check -> check.shown("node")))
        .flatMap(nodes -> nodes);
  }
}
