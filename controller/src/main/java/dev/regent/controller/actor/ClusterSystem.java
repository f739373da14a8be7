package dev.regent.controller.actor;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.transport.AddressFilter;
import dev.regent.controller.actor.transport.PeerSockets;
import dev.regent.controller.actor.transport.Router;
import dev.regent.controller.actor.voter.DatabaseCommand;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.journal.HistoryReader;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterInput;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A cell's controller on this node: its voters, the way to the other nodes, and the membership of
 * an Akka cluster. The daemon starts it first and closes it last; the membership, for which nothing
 * waits, it joins when the rest is up.
 *
 * <p>Two ActorSystems: the voters live in one that belongs to no cluster, so that a wrong opinion
 * of the membership (a false down, a partition that only some see) never takes a voter away; it is
 * in the other one, whose verdicts only delay planned changes (R8). Each is replaced by a new one
 * when it ends by itself.
 *
 * <p><b>Failure modes.</b> {@link #start} throws {@link StartRefused} when a port is taken.
 */
public final class ClusterSystem implements AutoCloseable {
  private final SharedParts parts;
  private final RestartingSystem<RootActor.Told> voters;
  private final CompletableFuture<RestartingSystem<ClusterHealth.Told>> membership =
      new CompletableFuture<>();
  private final List<Thread> sockets;
  private volatile Router router;

  private ClusterSystem(SharedParts parts) {
    this.parts = parts;
    this.voters = new RestartingSystem<>(() -> startVoters(parts));
    this.router = new ArteryRouter(voters.current(), parts.cell(), parts.addresses());
    try {
      requireFree(AkkaConfig.membershipEndpoint(parts.cell(), self(parts)));
    } catch (StartRefused e) {
      voters.close();
      throw e;
    }
    this.sockets = PeerSockets.watch(AkkaConfig.peerPorts(parts.cell()), filter(parts));
  }

  /** Starts the voters; they answer as soon as their journals are read. */
  public static ClusterSystem start(ClusterSetup setup) {
    ClusterSystem cell = new ClusterSystem(SharedParts.of(setup));
    cell.listen(
        new ClusterListener() {
          @Override
          public void up(ActorSystem<?> system) {
            cell.router = new ArteryRouter(system, setup.cell(), cell.parts.addresses());
          }

          @Override
          public void down(String name) {
            // Until the next one is up, envelopes are lost, as on a network.
          }
        });
    return cell;
  }

  /** Returns where a node takes part in Akka Cluster. */
  public static Endpoint membershipEndpoint(ClusterSettings cluster, NodeSettings node) {
    return AkkaConfig.membershipEndpoint(cluster, node);
  }

  /** Begins to take part in the Akka cluster; called once, returns at once. */
  public void join() {
    Thread.ofPlatform().daemon().name("membership").start(this::startMembership);
  }

  /** Sends through whatever ActorSystem serves at the moment; may be kept for good. */
  public Router router() {
    return envelope -> router.send(envelope);
  }

  /** Where this node's agent takes its envelopes: called on an actor's thread, must not block. */
  public void registerAgent(DatabaseName database, Consumer<Envelope> inbox) {
    parts.agents().register(database, inbox);
  }

  /** What this node's voter is; one that says so forever where this node has no vote. */
  public VoterView view(DatabaseName database) {
    return parts.views().of(database);
  }

  /** What this node did for the last changes of the primary; its agent adds its own. */
  public Milestones milestones(DatabaseName database) {
    return parts.views().milestones(database);
  }

  /**
   * Gives a person's command to this node's voter.
   *
   * @return its answer, or a {@link java.util.concurrent.TimeoutException}: then it is unknown
   *     whether the command took effect
   */
  public CompletionStage<CommandResult> ask(
      DatabaseName database, Command command, Duration limit) {
    ActorSystem<RootActor.Told> system = voters.current();
    return AskPattern.ask(
        system,
        replyTo -> new RootActor.Told.Database(database, new DatabaseCommand.Ask(command, replyTo)),
        limit,
        system.scheduler());
  }

  /**
   * Says what a check of this node's own found, to people at every node of the database.
   *
   * @param code of the check; what it found last replaces what it found before
   * @param message what to mend; empty when all is well
   */
  public void tell(DatabaseName database, WarningCode code, Optional<String> message) {
    var found = new DatabaseCommand.Input(new VoterInput.Found(code, message));
    voters.current().tell(new RootActor.Told.Database(database, found));
  }

  /** The ledger's past as this node's journal has it; reading blocks the caller. */
  public HistoryReader history(DatabaseName database) {
    return new HistoryReader(
        parts.given().journal(), Journal.persistenceId(database, parts.self()));
  }

  /** The voters' ActorSystem of the moment, for HTTP and whatever else lives as long as it. */
  public ActorSystem<?> system() {
    return voters.current();
  }

  /** Is told of the voters' ActorSystem now, and whenever it is replaced. */
  public void listen(ClusterListener listener) {
    voters.listen(listener);
  }

  /** Is told of the membership's ActorSystem now, and whenever it is replaced. */
  public void listenToMembership(ClusterListener listener) {
    var _ = membership.thenAccept(system -> system.listen(listener));
  }

  @Override
  public void close() {
    sockets.forEach(Thread::interrupt);
    // One that is only being started ends with the JVM.
    if (membership.isDone()) {
      membership.join().close();
    }
    voters.close();
  }

  private void membersChanged(Map<NodeId, Membership.State> view) {
    voters.current().tell(new RootActor.Told.Members(view));
  }

  private static ActorSystem<RootActor.Told> startVoters(SharedParts parts) {
    NodeSettings self = self(parts);
    return bound(
        self.clusterEndpoint(),
        () ->
            ActorSystem.create(
                RootActor.create(parts),
                parts.cell().name(),
                PeerTls.setup(
                    AkkaConfig.ofVoters(parts.cell(), self, parts.given().journal()), parts)));
  }

  private void startMembership() {
    try {
      membership.complete(
          RestartingSystem.eventually(() -> startMembership(parts, this::membersChanged)));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private static ActorSystem<ClusterHealth.Told> startMembership(
      SharedParts parts, Consumer<Map<NodeId, Membership.State>> listener) {
    ClusterSettings cell = parts.cell();
    NodeSettings self = self(parts);
    Peers peers = new Peers(cell, parts.self(), parts.views()::mayBeginCluster, listener);
    return bound(
        AkkaConfig.membershipEndpoint(cell, self),
        () ->
            ActorSystem.create(
                ClusterHealth.create(peers),
                Peers.systemName(cell),
                PeerTls.setup(AkkaConfig.ofMembership(cell, self), parts)));
  }

  /** Of a secured cell: its configuration names all nodes that may come. */
  private static Optional<AddressFilter> filter(SharedParts parts) {
    return parts
        .given()
        .tls()
        .map(_ ->
            new AddressFilter(() ->
                parts.given().latest().get().nodes().stream().map(NodeSettings::host).toList()));
  }

  /** So that a port which is taken refuses the start, though it is needed only later. */
  private static void requireFree(Endpoint at) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(at.host(), at.port()));
    } catch (IOException e) {
      throw refused(at, e);
    }
  }

  private static <T> ActorSystem<T> bound(Endpoint at, Supplier<ActorSystem<T>> maker) {
    try {
      return maker.get();
    } catch (akka.remote.RemoteTransportException e) {
      throw refused(at, e);
    }
  }

  private static StartRefused refused(Endpoint at, Exception e) {
    return new StartRefused(
        ("Cannot listen on %s: %s. Another daemon may be running, or the"
                + " address does not belong to this machine.")
            .formatted(at, e.getMessage()),
        e);
  }

  private static NodeSettings self(SharedParts parts) {
    return parts
        .cell()
        .node(parts.self())
        .orElseThrow(
            () -> new IllegalStateException("not a node of this cluster: " + parts.self()));
  }
}
