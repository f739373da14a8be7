package dev.regent.simulation.world.node;

import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Envelope;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The daemon and the guard of one machine, from their starts to their exits. */
final class RegentProcesses {
  private final Node node;
  private final Sim sim;
  private final Fidelity fidelity;
  private final Segment segment;
  private final Consumer<Envelope> network;
  private Optional<VoterHost> voter = Optional.empty();
  private Optional<AgentHost> agent = Optional.empty();
  private Optional<GuardHost> guard = Optional.empty();
  private Optional<Life> daemon = Optional.empty();

  RegentProcesses(Node node, Node.Identity identity, Consumer<Envelope> network) {
    this.node = node;
    this.sim = identity.sim();
    this.fidelity = identity.fidelity();
    this.segment = identity.segment();
    this.network = network;
  }

  /**
   * Starts a daemon. On a data node, it takes over a running guard. If there is none, it kills
   * PostgreSQL (unless the cluster is paused) and starts a new guard (H3).
   */
  void startDaemon() {
    if (!node.isPowered() || daemon.isPresent()) {
      return;
    }
    Life life = new Life(node.id() + " daemon");
    daemon = Optional.of(life);
    sim.trace().news(node.id(), "starts", "daemon");
    Parts parts = parts(life);
    if (node.postgres().isEmpty()) {
      node.keeper().runIn(life);
      node.store().runIn(life);
    }
    VoterHost host = fidelity.voter(parts, node.configuration().read(), network);
    voter = Optional.of(host);
    host.begin();
    node.postgres().ifPresent(own -> attach(parts, own));
  }

  private void attach(Parts parts, Postgres own) {
    if (guard.filter(living -> living.life().isRunning()).isPresent()) {
      beginAgent(parts, own);
      return;
    }
    endGuard();
    if (!node.disk().isPaused()) {
      own.killAll(Optional.empty());
    }
    sim.agenda()
        .after(
            sim.delay(200, 600),
            parts.life(),
            () -> {
              if (!node.disk().isPaused() && own.isAnythingLeft()) {
                attach(parts, own);
              } else {
                beginGuard(own);
                beginAgent(parts, own);
              }
            });
  }

  private void beginGuard(Postgres own) {
    Parts parts = parts(new Life(node.id() + " guard"));
    node.keeper().runIn(parts.life());
    GuardHost fresh = new GuardHost(parts, own, segment);
    guard = Optional.of(fresh);
    fresh.begin();
  }

  private void beginAgent(Parts parts, Postgres own) {
    VoterSetup setup = node.configuration().read();
    AgentSetup about =
        new AgentSetup(
            node.id(), setup.database(), setup.lease(), setup.election(), Optional.empty());
    AgentHost host =
        fidelity.agent(
            parts,
            about,
            new AgentHost.Surroundings(
                guard.orElseThrow(),
                own,
                network,
                () -> LocalVoter.of(voter.flatMap(VoterHost::state)),
                () -> endAndRestart(parts.life())));
    agent = Optional.of(host);
    host.begin();
  }

  /** Ends a daemon that has lost its guard. The service manager then starts a new one. */
  private void endAndRestart(Life life) {
    sim.agenda()
        .after(
            sim.briefDelay(100, 1_000),
            life,
            () -> {
              killDaemon();
              sim.agenda().after(sim.delay(900, 1_500), this::startDaemon);
            });
  }

  /** Delivers an envelope to this machine. */
  void receive(Envelope envelope) {
    daemon.ifPresent(life -> life.run(() -> deliver(envelope)));
  }

  private void deliver(Envelope envelope) {
    if (envelope.message().isForAgent()) {
      agent.ifPresent(host -> host.receive(envelope));
    } else {
      voter.ifPresent(host -> host.receive(envelope));
    }
  }

  /** Gives an operator's command to this node. */
  void ask(Command command) {
    daemon.ifPresent(life -> life.run(() -> voter.ifPresent(host -> host.ask(command))));
  }

  /** Passes on Akka Cluster's view of the members, which may be wrong. */
  void hint(Map<NodeId, Membership.State> view) {
    daemon.ifPresent(life -> life.run(() -> voter.ifPresent(host -> host.hint(view))));
  }

  /** Kills the daemon. The guard and PostgreSQL keep running. */
  void killDaemon() {
    daemon.ifPresent(life -> {
      sim.trace().news(node.id(), "dies", "daemon");
      voter.ifPresent(VoterHost::crash);
      life.end();
      agent.ifPresent(AgentHost::crash);
    });
    // The closing time is recorded even if no simulated daemon runs. A restarted voter grants no
    // lease for one maximum TTL after its daemon opened the journal (V3). The model dates that
    // opening up to a second before the voter's start, but never before this closing time, because
    // a power failure now would also end a real daemon that is still starting.
    node.disk().closeJournal(node.clock().now());
    daemon = Optional.empty();
    voter = Optional.empty();
    agent = Optional.empty();
  }

  /**
   * Sends SIGINT to the daemon, which completes a pending journal write and exits. The guard and
   * PostgreSQL keep running.
   */
  void stopDaemon() {
    voter.ifPresent(VoterHost::finish);
    killDaemon();
  }

  /**
   * Kills the guard. The daemon then ends itself. If {@code postgresGoesWithIt} is set, PostgreSQL
   * gets SIGQUIT from the kernel shortly afterward.
   */
  void killGuard(boolean postgresGoesWithIt) {
    guard.ifPresent(found -> {
      sim.trace().news(node.id(), "dies", "guard");
      found.life().end();
    });
    guard = Optional.empty();
    if (postgresGoesWithIt) {
      node.postgres().ifPresent(own -> sim.agenda().after(sim.delay(5, 40), own::quit));
    }
    sim.agenda().after(sim.briefDelay(100, 1_000), this::killDaemon);
  }

  /** Ends the guard's process without any consequence for the other processes. */
  void endGuard() {
    guard.ifPresent(found -> found.life().end());
    guard = Optional.empty();
  }

  private Parts parts(Life life) {
    return new Parts(sim, node.clock(), node.disk(), life, node.keeper());
  }

  Optional<Life> daemon() {
    return daemon;
  }

  Optional<VoterHost> voter() {
    return voter;
  }

  Optional<AgentHost> agent() {
    return agent;
  }

  Optional<GuardHost> guard() {
    return guard;
  }
}
