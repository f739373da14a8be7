package dev.regent.controller.actor.transport;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Bundle;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.SenderProof;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor through which envelopes from other nodes reach this node's voters and agents. Other
 * nodes address it by its actor path, so that path is part of the wire protocol.
 *
 * <p>It accepts envelopes only in batches ({@link Bundle}), and passes on only those that are
 * addressed to this node.
 */
public final class NodeInbox {
  public static final String NAME = "door";

  /** The inbox's full path, by which a peer selects it. */
  public static final String PATH = "/user/" + NAME;

  private static final Logger LOG = LoggerFactory.getLogger(NodeInbox.class);

  private NodeInbox() {}

  /**
   * Creates the inbox.
   *
   * @param admits decides whether an envelope is accepted, given its bundle's {@link SenderProof},
   *     the signature that proves which node has sent the bundle
   * @param inside receives each admitted envelope, and must not block
   */
  public static Behavior<Bundle> create(
      NodeId self, BiPredicate<Envelope, Optional<SenderProof>> admits, Consumer<Envelope> inside) {
    Behavior<Bundle> door =
        Behaviors.receiveMessage(bundle -> {
          for (Envelope envelope : bundle.envelopes()) {
            if (!envelope.to().equals(self)) {
              LOG.warn("Envelope for {} of {} came here", envelope.to(), envelope.database());
            } else if (admits.test(envelope, bundle.proof())) {
              inside.accept(envelope);
            }
          }
          return Behaviors.same();
        });
    return Behaviors.supervise(door).onFailure(RuntimeException.class, SupervisorStrategy.resume());
  }
}
