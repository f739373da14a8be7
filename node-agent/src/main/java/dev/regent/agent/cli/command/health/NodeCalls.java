package dev.regent.agent.cli.command.health;

import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sends requests that concern one node to that node itself. */
record NodeCalls(ClusterClient cluster, String path, SortedMap<String, URI> addresses) {
  /** Finds the address of each node that answers. */
  static NodeCalls of(ClusterClient cluster, String path) {
    SortedMap<String, URI> addresses = new TreeMap<>();
    cluster
        .readAll(path)
        .forEach(read -> addresses.put(read.json().shown("answeredBy"), read.node()));
    return new NodeCalls(cluster, path, addresses);
  }

  Optional<JsonObject> status() {
    return cluster.read(path).map(ClusterClient.Read::json);
  }

  /** Returns a node's answer, or fails with a message that names the node. */
  JsonObject post(String node, String action, JsonBuilder body) throws IOException {
    URI address = addresses.get(node);
    if (address == null) {
      throw new IOException(
          "%s does not answer; the nodes that do are %s"
              .formatted(node, String.join(", ", addresses.keySet())));
    }
    if (!(cluster.only(address).command(path + "/" + action, body.end())
        instanceof NodeReply.Answered answer)) {
      throw new IOException(node + " did not answer in time, and may still be working");
    }
    String why =
        answer.error().equals("unknown-path") ? "upgrade Regent there first" : answer.message();
    return JsonObject.parse(answer.body())
        .filter(_ -> answer.code() == 200)
        .orElseThrow(() -> new IOException(node + ": " + why));
  }
}
