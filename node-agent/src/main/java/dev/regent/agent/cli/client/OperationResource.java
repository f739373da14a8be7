package dev.regent.agent.cli.client;

import java.util.Comparator;
import java.util.Optional;

/** The outcome of an accepted command, as the API's {@code operations} resource reports it. */
public record OperationResource(JsonObject json) {
  /**
   * Reads the operation through the client {@code first}. If that finds no record of it or shows a
   * failure, all nodes are asked. A node that was offline lacks part of the ledger's history, so it
   * may not know the operation, or may have missed the event that completed it.
   */
  public static Optional<OperationResource> read(
      ClusterClient first, ClusterClient all, String databasePath, ApiRevision accepted) {
    Optional<OperationResource> known =
        first.read(path(databasePath, accepted)).map(read -> new OperationResource(read.json()));
    if (known.filter(one -> one.failure().isEmpty()).isPresent()) {
      return known;
    }
    return verdict(all, databasePath, accepted).or(() -> known);
  }

  /**
   * Asks all nodes, and returns nothing unless one reports that the operation is done or has
   * failed. If the nodes disagree, the answer "done" wins.
   */
  public static Optional<OperationResource> verdict(
      ClusterClient all, String databasePath, ApiRevision accepted) {
    return all.readAll(path(databasePath, accepted)).stream()
        .map(read -> new OperationResource(read.json()))
        .filter(one -> one.isDone() || one.failure().isPresent())
        .max(Comparator.comparing(OperationResource::isDone));
  }

  private static String path(String databasePath, ApiRevision accepted) {
    return databasePath + "/operations/" + accepted;
  }

  public boolean isDone() {
    return json.shown("state").equals("done");
  }

  /** Returns the message for an operation that has failed. */
  public Optional<String> failure() {
    return json.shown("state").equals("failed")
        ? Optional.of(
            json.text("failure").orElse("the operation has failed") + "; see regent history")
        : Optional.empty();
  }
}
