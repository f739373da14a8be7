package dev.regent.controller.actor.transport;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The peers from which a new actor system has not yet received a message. Artery, Akka's remote
 * transport, drops a peer's messages until there has been a handshake, and a peer that knew the
 * previous system does not start one. Sending any message to that peer, a greeting, starts the
 * handshake. This class is thread-safe.
 */
public final class Greetings {
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Set<NodeId> unheard = ConcurrentHashMap.newKeySet();

  public Greetings(ClusterSettings cluster, NodeId self) {
    cluster.databases().stream()
        .map(DatabaseSettings::nodes)
        .filter(nodes -> nodes.contains(self))
        .forEach(unheard::addAll);
    unheard.remove(self);
  }

  public void heard(NodeId peer) {
    unheard.remove(peer);
  }

  /** Greets every unheard peer, and returns whether there was one. */
  public boolean send(Consumer<NodeId> greet) {
    unheard.forEach(greet);
    return !unheard.isEmpty();
  }
}
