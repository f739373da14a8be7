package dev.regent.controller.actor;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.Subscribe;
import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * This node's part in Akka Cluster. It joins, and reports the state of each member to the voters.
 *
 * <p>A node keeps trying to join the others. It forms an Akka cluster of its own only if it finds
 * none and {@link Peers#mayBegin} allows that. A node leaves an Akka cluster that has had no
 * majority for a while, so that two separate clusters become one again. A node that may form a
 * cluster waits longer before it leaves, because the other nodes may still be starting.
 */
final class ClusterHealth {
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SETTLING = Duration.ofMillis(30);

  /**
   * The number of checks, one per second, before this node forms an Akka cluster of its own.
   * Together they take longer than a running cluster needs to readmit this node. Forming one sooner
   * could create a second cluster, and Akka never merges two clusters.
   */
  private static final int LOOKS_BEFORE_BEGINNING = 8;

  private static final int LOOKS_BEFORE_GIVING_UP = 20;
  private static final int LOOKS_BEFORE_A_BEGINNER_GIVES_UP = 40;

  /**
   * The number of checks after which an unchanged view is reported again, for voters that have
   * restarted and forgotten it.
   */
  private static final int LOOKS_BEFORE_REPEATING = 30;

  private final Cluster cluster;
  private final Peers peers;
  private final Runnable giveUp;

  /**
   * For each node that Akka Cluster has downed (declared dead), the unique address of the actor
   * system that was downed last. A restarted actor system has a new unique address, so it does not
   * count as downed.
   */
  private final Map<NodeId, UniqueAddress> downed = new HashMap<>();

  private Optional<Map<NodeId, Membership.State>> told = Optional.empty();
  private Optional<ClusterEvent.CurrentClusterState> seen = Optional.empty();
  private long looks;
  private int looksWithoutMajority;

  private ClusterHealth(ActorContext<Told> context, Peers peers) {
    this.cluster = Cluster.get(context.getSystem());
    this.peers = peers;
    this.giveUp = () -> context.getSystem().terminate();
  }

  /** The actor's messages. */
  sealed interface Told {
    /** Something changed in the cluster. */
    record Changed(ClusterEvent.ClusterDomainEvent event) implements Told {}

    /** It is time to read the cluster's state. */
    record Look() implements Told {}

    /** It is time to check whether there is a cluster with a majority. */
    record Tick() implements Told {}
  }

  static Behavior<Told> create(Peers peers) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new ClusterHealth(context, peers).start(context, timers)));
  }

  private Behavior<Told> start(ActorContext<Told> context, TimerScheduler<Told> timers) {
    var changes = context.messageAdapter(ClusterEvent.ClusterDomainEvent.class, Told.Changed::new);
    cluster.subscriptions().tell(Subscribe.create(changes, ClusterEvent.ClusterDomainEvent.class));
    if (!peers.others().isEmpty()) {
      cluster.manager().tell(new JoinSeedNodes(peers.others()));
    }
    timers.startTimerWithFixedDelay(new Told.Tick(), LOOK_INTERVAL);
    return Behaviors.receiveMessage(message -> {
      switch (message) {
        case Told.Changed(var event) -> {
          noteDowning(event);
          // Read the cluster's state a little later, because it lags behind the event that
          // announces a change.
          timers.startSingleTimer(new Told.Look(), SETTLING);
        }
        case Told.Look() -> look();
        case Told.Tick() -> tick();
      }
      return Behaviors.same();
    });
  }

  /**
   * Reports a downed member at once, because this actor system terminates if that member is this
   * node. Gossip can skip the status "down", and then only the member's removal shows it.
   */
  private void noteDowning(ClusterEvent.ClusterDomainEvent event) {
    boolean isDowning =
        event instanceof ClusterEvent.MemberDowned
            || (event instanceof ClusterEvent.MemberRemoved removed
                && !cluster.isTerminated()
                && !removed.previousStatus().equals(MemberStatus.exiting()));
    if (isDowning && event instanceof ClusterEvent.MemberEvent about) {
      Member member = about.member();
      peers.node(member.address()).ifPresent(node -> downed.put(node, member.uniqueAddress()));
      look();
    }
  }

  private void look() {
    seen = Optional.of(cluster.state());
    Map<NodeId, Membership.State> view = view();
    if (!told.equals(Optional.of(view))) {
      told = Optional.of(view);
      peers.listener().accept(view);
    }
  }

  private Map<NodeId, Membership.State> view() {
    Map<NodeId, Membership.State> view = new HashMap<>();
    downed.keySet().forEach(node -> view.put(node, Membership.State.DOWNED));
    ClusterEvent.CurrentClusterState state = cluster.state();
    for (Member member : state.getMembers()) {
      boolean unreachable = state.getUnreachable().contains(member);
      peers
          .node(member.address())
          .filter(_ -> unreachable || member.status().equals(MemberStatus.up()))
          .filter(node -> !member.uniqueAddress().equals(downed.get(node)))
          .ifPresent(node ->
              view.put(node, unreachable ? Membership.State.UNREACHABLE : Membership.State.UP));
    }
    return Map.copyOf(view);
  }

  private void tick() {
    if (++looks % LOOKS_BEFORE_REPEATING == 0) {
      told = Optional.empty();
    }
    // Events announce every change, so this only catches a state that lagged behind its event.
    if (told.isEmpty() || !seen.equals(Optional.of(cluster.state()))) {
      look();
    }
    int members = cluster.state().members().size();
    boolean hasMajority = members >= peers.quorum();
    looksWithoutMajority = hasMajority ? 0 : looksWithoutMajority + 1;
    boolean mayBegin = !hasMajority && peers.mayBegin().getAsBoolean();
    if (members == 0 && mayBegin && looksWithoutMajority >= LOOKS_BEFORE_BEGINNING) {
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    } else if (members > 0
        && looksWithoutMajority
            >= (mayBegin ? LOOKS_BEFORE_A_BEGINNER_GIVES_UP : LOOKS_BEFORE_GIVING_UP)) {
      giveUp.run();
    }
  }
}
