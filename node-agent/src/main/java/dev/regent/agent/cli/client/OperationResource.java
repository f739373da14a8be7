package dev.regent.agent.cli.client;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The daemons' verdict on an accepted command. */
public record OperationResource(JsonObject json) {
  /**
   * Asks {@code first}. A node that was away lacks part of the history, so all nodes are asked if
   * it has no record or shows a failure.
   */
  public static Optional<OperationResource> read(
      ClusterClient first, ClusterClient all, String databasePath, ApiRevision accepted) {
    String path = databasePath + "/operations/" + accepted;
    Optional<OperationResource> known =
        first.read(path).map(read -> new OperationResource(read.json()));
    if (known.filter(one -> one.failure().isEmpty()).isPresent()) {
      return known;
    }
    return Stream.concat(
            known.stream(),
            all.readAll(path).stream().map(read -> new OperationResource(read.json())))
        .filter(one -> one.isDone() || one.failure().isPresent())
        .max(Comparator.comparing(OperationResource::isDone));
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
