package dev.regent.agent.service.trust;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Compares the nodes' keys with the members in the ledger. */
public final class NodeKeys {
  /** The state of a node that has a valid key, but belongs to no database cluster. */
  public static final String NO_MEMBER = "not-a-member";

  private final TrustStore store;
  private final Supplier<Optional<Set<NodeId>>> members;

  /**
   * A node as {@code regent security list} shows it.
   *
   * @param role the rights that its keys have in the API
   * @param keys none for an excluded node, and two while a node changes its key
   * @param state {@code member}, {@code not-a-member}, {@code excluded}, or {@code unknown} while
   *     the ledger is changing
   */
  public record View(String node, String host, String role, List<String> keys, String state) {}

  NodeKeys(TrustStore store, Supplier<Optional<Set<NodeId>>> members) {
    this.store = store;
    this.members = members;
  }

  List<View> list() {
    Optional<Set<NodeId>> known = members.get();
    return store.get().nodes().stream().map(node -> view(node, known)).toList();
  }

  private View view(NodeSettings node, Optional<Set<NodeId>> known) {
    NodeId id = node.id();
    String role =
        MessageText.name(store.get().isDataNode(id) ? AccessRole.ADMIN : AccessRole.READER);
    if (store.get().isExcluded(id)) {
      return new View(id.name(), node.host(), "none", List.of(), "excluded");
    }
    return new View(
        id.name(),
        node.host(),
        role,
        store.security().validKeys(id).stream().map(KeyDigest::hex).toList(),
        known.map(all -> all.contains(id) ? "member" : NO_MEMBER).orElse("unknown"));
  }

  /**
   * Returns the nodes with a valid key that are not members, or nothing if this node cannot tell.
   */
  Optional<List<NodeId>> withoutMember() {
    return members
        .get()
        .filter(all -> all.contains(store.self()))
        .map(all ->
            store.security().keys().keySet().stream()
                .filter(node -> !all.contains(node) && !store.get().isExcluded(node))
                .toList());
  }

  static Optional<String> warning(List<NodeId> withoutMember) {
    return names(withoutMember)
        .map(names ->
            ("the key of %s is valid, but belongs to no member; unless that machine is joining,"
                    + " run regent security exclude")
                .formatted(names));
  }

  Optional<String> excludedWarning() {
    return names(store.security().keys().keySet().stream().filter(store.get()::isExcluded).toList())
        .map(
            "the cluster has excluded %s; run regent invite --replace or regent remove-node"
                ::formatted);
  }

  private static Optional<String> names(List<NodeId> nodes) {
    return Optional.of(nodes.stream().map(NodeId::name).collect(Collectors.joining(", ")))
        .filter(_ -> !nodes.isEmpty());
  }
}
