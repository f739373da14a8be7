package dev.regent.controller.actor;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.actor.transport.ClientListInbox;
import dev.regent.controller.actor.transport.EnvelopeSender;
import dev.regent.controller.actor.transport.NodeInbox;
import dev.regent.controller.actor.transport.Router;
import dev.regent.controller.task.WorkCounter;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Bundle;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.SenderProof;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends envelopes through Artery, Akka's remote transport, to the addresses in the configuration
 * and the ledgers. It ignores Akka Cluster's view of who is down, and never sends an {@code
 * ActorRef}.
 *
 * <p>It uses actor selections instead of resolved references. Akka quarantines the address of a
 * peer that has shut down cleanly, and only a selection gets past the quarantine. Messages
 * therefore reach the restarted peer 2 s sooner.
 *
 * <p>With {@link #MANY} databases or more, envelopes to one node are batched for {@link #HOLD}.
 */
final class ArteryRouter implements Router {
  private static final Logger LOG = LoggerFactory.getLogger(ArteryRouter.class);
  private static final int MANY = 50;
  private static final Duration HOLD = Duration.ofMillis(5);

  private final akka.actor.ActorSystem system;
  private final ClusterSettings cluster;
  private final AddressBook addresses;
  private final Function<Endpoint, Optional<SenderProof>> proofs;
  private final Map<Endpoint, EnvelopeSender> senders = new ConcurrentHashMap<>();
  private final Map<Endpoint, ActorSelection> clientListInboxes = new ConcurrentHashMap<>();
  private final Set<NodeId> unknown = ConcurrentHashMap.newKeySet();

  ArteryRouter(
      ActorSystem<?> system,
      ClusterSettings cluster,
      AddressBook addresses,
      Function<Endpoint, Optional<SenderProof>> proofs) {
    this.proofs = proofs;
    this.system = Adapter.toClassic(system);
    this.cluster = cluster;
    this.addresses = addresses;
  }

  @Override
  public void send(Envelope envelope) {
    Optional<Endpoint> address = addresses.of(envelope.to());
    if (address.isPresent()) {
      WorkCounter.MESSAGES.add();
      senders.computeIfAbsent(address.get(), this::sender).send(envelope);
    } else if (unknown.add(envelope.to())) {
      LOG.warn(
          "Node {} gets no messages, because it is excluded or its address is unknown",
          envelope.to());
    }
  }

  /**
   * Sends a {@link Bundle} without envelopes, which makes Artery perform its handshake with the
   * node.
   */
  void greet(NodeId node) {
    addresses.of(node).ifPresent(at -> inbox(at).tell(new Bundle(List.of()), ActorRef.noSender()));
  }

  void sendClientList(NodeId self, NodeId node, byte[] list) {
    addresses
        .of(node)
        .ifPresent(at ->
            clientListInboxes
                .computeIfAbsent(at, _ -> select(at, ClientListInbox.PATH))
                .tell(ClientListInbox.message(self, proofs.apply(at), list), ActorRef.noSender()));
  }

  private ActorSelection inbox(Endpoint node) {
    return select(node, NodeInbox.PATH);
  }

  private ActorSelection select(Endpoint node, String path) {
    return system.actorSelection("akka://%s@%s%s".formatted(cluster.name(), node, path));
  }

  private EnvelopeSender sender(Endpoint node) {
    ActorSelection door = inbox(node);
    Consumer<Bundle> road =
        bundle ->
            door.tell(new Bundle(bundle.envelopes(), proofs.apply(node)), ActorRef.noSender());
    return cluster.databases().size() < MANY
        ? EnvelopeSender.prompt(system.dispatcher(), road)
        : EnvelopeSender.gathering(HOLD, road);
  }
}
