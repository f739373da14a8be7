package dev.regent.agent.service.trust;

import dev.regent.agent.service.ServiceContext;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.controller.http.security.NodeRequest;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Notices that a node has left the ledger, by {@code remove-node} or {@code recover}, and marks it
 * as removed in the trust list, which records the nodes' keys (K2). A node that has been invited
 * but not added yet is missing from the ledger too. A file therefore remembers the members, and
 * only a node that is listed in it can count as having left.
 */
final class Departures {
  private final TrustStore store;
  private final TrustedNode daemon;
  private final Path file;
  private Optional<List<String>> known = Optional.empty();

  Departures(TrustStore store, TrustedNode daemon, Path state) throws IOException {
    this.store = store;
    this.daemon = daemon;
    this.file = fileIn(state);
  }

  /**
   * Returns the path of the file of members. A file with the name that earlier releases used,
   * "members", is renamed first. The current name contains a dot so that it cannot collide with the
   * directory of a database cluster named "members".
   */
  static Path fileIn(Path state) throws IOException {
    Path file = state.resolve("members.list");
    Path former = state.resolve("members");
    return Files.isRegularFile(former)
        ? Files.move(former, file, StandardCopyOption.ATOMIC_MOVE)
        : file;
  }

  /**
   * Returns the nodes of all database clusters, or nothing while the newest entry of any ledger may
   * be uncommitted.
   */
  Optional<Set<NodeId>> members() {
    Set<NodeId> members = new TreeSet<>();
    for (DatabaseSettings database : store.get().databases()) {
      Optional<ServiceContext> server =
          daemon.servers().stream()
              .filter(one -> one.database().equals(database.name()))
              .findFirst();
      Optional<List<NodeId>> nodes =
          server.isEmpty()
              ? Optional.of(database.nodes())
              : server.get().committed().map(Departures::members);
      if (nodes.isEmpty()) {
        return Optional.empty();
      }
      members.addAll(nodes.get());
    }
    return Optional.of(members);
  }

  private static List<NodeId> members(DatabaseState state) {
    return state
        .members()
        .map(all -> all.stream().map(Member::node).toList())
        .orElse(state.voters().nodes());
  }

  void step() throws IOException, NodeRequest.Refused {
    Optional<Set<NodeId>> members = members();
    if (members.isEmpty()) {
      return;
    }
    boolean isMember = members.get().contains(store.self());
    List<String> now = isMember ? members.get().stream().map(this::line).toList() : List.of();
    if (known.equals(Optional.of(now))) {
      return;
    }
    List<String> before =
        Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    store.change(() ->
        store.security().keys().keySet().stream()
            .filter(
                node -> isMember && !members.get().contains(node) && before.contains(line(node)))
            .<TrustEntry>map(node -> new TrustEntry.Removal(node, true))
            .toList());
    if (!now.equals(before)) {
      AtomicFile.readable(file).write(String.join("\n", now), Durability.DURABLE);
    }
    known = Optional.of(now);
  }

  /**
   * Returns a member's line in the file. It includes the key, which distinguishes the member from a
   * later machine of the same name.
   */
  private String line(NodeId node) {
    return node + " " + store.security().key(node).map(KeyDigest::hex).orElse("");
  }
}
