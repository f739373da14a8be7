package dev.regent.agent.cli.client;

import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads what a status says about the data nodes. */
public record DataNodes(List<JsonObject> all) {
  public static DataNodes of(JsonObject status) {
    return new DataNodes(
        status.objects("nodes").stream()
            .filter(node -> !node.shown("role").equals("witness"))
            .toList());
  }

  /** Keeps only the named node, if there is a name. */
  public DataNodes only(Optional<String> name) {
    return new DataNodes(
        all.stream().filter(node -> name.isEmpty() || node.text("node").equals(name)).toList());
  }

  /** Returns the nodes whose reports are recent. */
  public Stream<JsonObject> reporting() {
    return all.stream().filter(node -> node.is("reportFresh"));
  }

  /** Names the nodes about which nothing recent is known, if there are any. */
  public Optional<String> silent() {
    return all.stream()
        .filter(node -> !node.is("reportFresh"))
        .map(node -> node.shown("node"))
        .reduce((one, other) -> one + ", " + other);
  }

  /** Returns a line for each warning that has one of these codes. */
  public List<String> warnings(WarningCode... codes) {
    List<String> texts = Stream.of(codes).map(WarningCode::text).toList();
    return all.stream()
        .flatMap(node ->
            node.objects("warnings").stream()
                .filter(warning -> texts.contains(warning.shown("code")))
                .map(warning -> node.shown("node") + ": " + warning.shown("message")))
        .toList();
  }
}
