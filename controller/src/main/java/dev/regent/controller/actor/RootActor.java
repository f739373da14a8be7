package dev.regent.controller.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.actor.transport.ClientListInbox;
import dev.regent.controller.actor.transport.Greetings;
import dev.regent.controller.actor.transport.NodeInbox;
import dev.regent.controller.actor.transport.SenderFilter;
import dev.regent.controller.actor.voter.DatabaseActor;
import dev.regent.controller.actor.voter.DatabaseCommand;
import dev.regent.controller.actor.voter.DatabasePorts;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The guardian (root actor) of the voters' actor system. It starts the node's inboxes and one voter
 * for each database.
 */
final class RootActor {
  private final ActorContext<Told> context;
  private final SharedParts parts;
  private final ArteryRouter router;
  private final Greetings greetings;
  private final Map<DatabaseName, ActorRef<DatabaseCommand>> voters;

  private RootActor(ActorContext<Told> context, SharedParts parts) {
    this.context = context;
    this.parts = parts;
    this.router =
        new ArteryRouter(context.getSystem(), parts.cluster(), parts.addresses(), parts::proofFor);
    this.greetings = new Greetings(parts.cluster(), parts.self());
    this.voters = voters();
    context.getSelf().tell(new Told.Greet());
    spawnInboxes();
    context
        .getSystem()
        .eventStream()
        .tell(
            new EventStream.Subscribe<>(
                ThisActorSystemQuarantinedEvent.class,
                context.messageAdapter(
                    ThisActorSystemQuarantinedEvent.class, Told.Quarantined::new)));
  }

  /** The guardian's messages. */
  sealed interface Told {
    /** A command for a database's voter. It is dropped if this node has none. */
    record Database(DatabaseName name, DatabaseCommand command) implements Told {}

    /** A peer has quarantined this actor system, and will accept only a new one. */
    record Quarantined(ThisActorSystemQuarantinedEvent event) implements Told {}

    /**
     * It is time to greet the peers from which no message has arrived yet. A greeting is an empty
     * message that makes Akka's transport perform its handshake with the peer (see {@link
     * Greetings}).
     */
    record Greet() implements Told {}

    /** Akka Cluster's view of the daemons, for every voter of this node. */
    record Members(Map<NodeId, Membership.State> view) implements Told {}
  }

  static Behavior<Told> create(SharedParts parts) {
    return Behaviors.setup(context -> {
      RootActor root = new RootActor(context, parts);
      return Behaviors.receiveMessage(told -> {
        root.passOn(told);
        return Behaviors.same();
      });
    });
  }

  /**
   * Starts the inboxes for envelopes and for the lists of clients that are connected to another
   * node's virtual address. In an open cluster, the inboxes admit every sender, because there are
   * no keys to check.
   */
  private void spawnInboxes() {
    Optional<SenderFilter> filter =
        parts
            .proofs()
            .map(proofs ->
                new SenderFilter(
                    proofs, parts.given().latest(), this::state, parts.given().clock()));
    context.spawn(
        NodeInbox.create(
            parts.self(),
            (envelope, proof) -> filter.isEmpty() || filter.get().admits(envelope, proof),
            this::deliver),
        NodeInbox.NAME);
    context.spawn(
        ClientListInbox.create(
            (sender, proof) -> filter.isEmpty() || filter.get().admitsClientList(sender, proof),
            parts.agents()::deliverClientList),
        ClientListInbox.NAME);
  }

  private Optional<VoterState> state(DatabaseName database) {
    return voters.containsKey(database) ? parts.views().of(database).state() : Optional.empty();
  }

  private Map<DatabaseName, ActorRef<DatabaseCommand>> voters() {
    Map<DatabaseName, ActorRef<DatabaseCommand>> made = new HashMap<>();
    for (DatabaseSettings database : parts.cluster().databases()) {
      if (database.nodes().contains(parts.self())) {
        made.put(database.name(), voter(database));
      }
    }
    return Map.copyOf(made);
  }

  private ActorRef<DatabaseCommand> voter(DatabaseSettings database) {
    DatabaseName name = database.name();
    DatabasePorts ports =
        new DatabasePorts(router, parts.views().of(name), parts.views().milestones(name));
    return context.spawn(DatabaseActor.create(parts.setup(database), ports), "voter-" + name);
  }

  /**
   * Runs on the inbox's thread. The envelope is dropped if this node has no such voter or agent.
   */
  private void deliver(Envelope envelope) {
    greetings.heard(envelope.from());
    if (envelope.message().isForAgent()) {
      parts.agents().deliver(envelope);
    } else {
      tell(envelope.database(), input(new VoterInput.Received(envelope)));
    }
  }

  private void tell(DatabaseName database, DatabaseCommand command) {
    ActorRef<DatabaseCommand> voter = voters.get(database);
    if (voter != null) {
      voter.tell(command);
    }
  }

  private void passOn(Told told) {
    switch (told) {
      case Told.Database(var name, var command) -> tell(name, command);
      case Told.Quarantined(var event) -> {
        context
            .getLog()
            .warn(
                "The node at {} refuses this daemon's connections, so its network layer restarts",
                event.remoteAddress().address().hostPort());
        context.getSystem().terminate();
      }
      case Told.Greet() -> {
        if (greetings.send(router::greet)) {
          context.scheduleOnce(Greetings.INTERVAL, context.getSelf(), told);
        }
      }
      case Told.Members(var view) -> {
        DatabaseCommand changed = input(new VoterInput.MembershipChanged(view));
        voters.values().forEach(voter -> voter.tell(changed));
      }
    }
  }

  private static DatabaseCommand input(VoterInput input) {
    return new DatabaseCommand.Input(input);
  }
}
