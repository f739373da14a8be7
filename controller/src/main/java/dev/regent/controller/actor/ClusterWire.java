package dev.regent.controller.actor;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.transport.NodeInbox;
import dev.regent.controller.actor.transport.Router;
import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A node's connections to its cluster, without voters or agents, for a program that imitates a
 * node. The other nodes cannot distinguish it from a {@link ClusterSystem}.
 */
public final class ClusterWire implements AutoCloseable {
  private final ActorSystem<Void> doors;
  private final RestartingSystem<ClusterHealth.Told> membership;
  private final Router router;

  private ClusterWire(Part part) {
    NodeSettings self = part.cluster().node(part.self()).orElseThrow();
    this.doors =
        ActorSystem.create(
            guardian(part),
            part.cluster().name(),
            speakingFrom(self, AkkaConfig.withoutVoters(part.cluster(), self)));
    Peers peers = new Peers(part::cluster, part.self(), part.mayBegin(), part.members());
    this.membership =
        new RestartingSystem<>(() ->
            ActorSystem.create(
                ClusterHealth.create(peers),
                Peers.systemName(part.cluster()),
                speakingFrom(self, AkkaConfig.ofMembership(part.cluster(), self))));
    this.router =
        new ArteryRouter(
            doors, part.cluster(), new AddressBook(part.cluster()), _ -> Optional.empty());
  }

  /**
   * The node that is imitated.
   *
   * @param mayBegin whether it may form an Akka cluster when it finds none
   * @param inbox receives the envelopes for its voters and agents, on any thread; must not block
   * @param members receives the state of each member of the Akka cluster
   */
  public record Part(
      ClusterSettings cluster,
      NodeId self,
      BooleanSupplier mayBegin,
      Consumer<Envelope> inbox,
      Consumer<Map<NodeId, Membership.State>> members) {}

  /** Starts listening at the addresses of the given node. */
  public static ClusterWire open(Part part) {
    return new ClusterWire(part);
  }

  /**
   * Connects from the node's own address, because one machine may imitate several nodes, and the
   * network distinguishes them by address.
   */
  private static Config speakingFrom(NodeSettings self, Config config) {
    return ConfigFactory.parseMap(
            Map.of("akka.remote.artery.advanced.tcp.outbound-client-hostname", self.host()))
        .withFallback(config);
  }

  private static Behavior<Void> guardian(Part part) {
    return Behaviors.setup(context -> {
      context.spawn(NodeInbox.create(part.self(), (_, _) -> true, part.inbox()), NodeInbox.NAME);
      return Behaviors.empty();
    });
  }

  /** Returns the router to the other nodes. */
  public Router router() {
    return router;
  }

  @Override
  public void close() {
    membership.close();
    doors.terminate();
  }
}
