package dev.regent.config.settings;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the keys of a secured cluster.
 *
 * <ol>
 *   <li>Every node has a key, and every key belongs to a node, so that a removed node is no longer
 *       admitted.
 *   <li>No two nodes have the same key, because one could then impersonate the other.
 * </ol>
 */
final class SecurityRules {
  private static final String HOW = "the output of \"regent key\" on that machine";

  private SecurityRules() {}

  static List<Violation> violations(List<NodeSettings> nodes, ClusterSecurity security) {
    List<Violation> found = new ArrayList<>(eachNodeHasAKey(nodes, security));
    found.addAll(eachKeyOnce(security));
    return List.copyOf(found);
  }

  private static List<Violation> eachNodeHasAKey(
      List<NodeSettings> nodes, ClusterSecurity security) {
    List<Violation> found = new ArrayList<>();
    for (NodeSettings node : nodes) {
      if (security.key(node.id()).isEmpty()) {
        found.add(
            new Violation(
                List.of(Keys.SECURITY_KEYS, Keys.node(node.id(), "name")),
                "there is no key for node " + node.id(),
                HOW));
      }
    }
    for (NodeId named : security.keys().keySet()) {
      if (nodes.stream().noneMatch(node -> node.id().equals(named))) {
        found.add(
            new Violation(
                List.of(Keys.key(named), Keys.NODES),
                "there is a key for %s, which is not a node of the cluster".formatted(named),
                "keys of the nodes in " + Keys.NODES));
      }
    }
    return found;
  }

  private static List<Violation> eachKeyOnce(ClusterSecurity security) {
    Map<String, NodeId> first = new TreeMap<>();
    List<Violation> found = new ArrayList<>();
    for (Map.Entry<NodeId, KeyDigest> entry : security.keys().entrySet()) {
      NodeId before = first.putIfAbsent(entry.getValue().hex(), entry.getKey());
      if (before != null) {
        found.add(
            new Violation(
                List.of(Keys.key(entry.getKey()), Keys.key(before)),
                "%s and %s have the same key".formatted(before, entry.getKey()),
                HOW));
      }
    }
    return found;
  }
}
