package dev.regent.simulation.world.node;

import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Envelope;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.postgres.Postgres;
import dev.regent.simulation.world.postgres.SimStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One machine: a daemon, and on a data node a guard and PostgreSQL. */
public final class Node {
  private final Sim sim;
  private final NodeClock clock;
  private VoterSetup setup;
  private final Fidelity fidelity;
  private final Optional<Postgres> postgres;
  private final Consumer<Envelope> network;
  private final Disk disk;
  private final Segment segment;
  private final NetworkCard card;
  private final SimKeeper keeper;
  private final SimStore store = new SimStore(() -> disk().recovered().state());
  private boolean powered;
  private boolean frozen;
  private Optional<VoterHost> voter = Optional.empty();
  private Optional<AgentHost> agent = Optional.empty();
  private Optional<GuardHost> guard = Optional.empty();
  private Optional<Life> daemon = Optional.empty();

  public Node(
      Identity identity,
      Optional<Postgres> postgres,
      Consumer<Envelope> network,
      SimKeeper keeper) {
    this.keeper = keeper;
    this.sim = identity.sim();
    this.clock = identity.clock();
    this.setup = identity.setup();
    this.fidelity = identity.fidelity();
    this.segment = identity.segment();
    this.card = segment.card(setup.self());
    this.postgres = postgres;
    this.network = network;
    this.disk = new Disk(setup.self(), sim.agenda());
  }

  /** The settings and the environment from which a node is built. */
  public record Identity(
      Sim sim, NodeClock clock, VoterSetup setup, Fidelity fidelity, Segment segment) {}

  public SimStore store() {
    return store;
  }

  public NodeId id() {
    return setup.self();
  }

  /** Powers the machine on and starts its daemon. */
  public void start() {
    powered = true;
    sim.network().silence(id(), false);
    startDaemon();
  }

  /** Starts a daemon. It takes over a running guard, or kills PostgreSQL and starts one (H3). */
  public void startDaemon() {
    if (!powered || daemon.isPresent()) {
      return;
    }
    Life life = new Life(id() + " daemon");
    daemon = Optional.of(life);
    sim.trace().news(id(), "starts", "daemon");
    Parts parts = new Parts(sim, clock, disk, life, keeper);
    if (postgres.isEmpty()) {
      keeper.runIn(life);
      store.runIn(life);
    }
    VoterHost host = fidelity.voter(parts, setup, network);
    voter = Optional.of(host);
    host.begin();
    postgres.ifPresent(own -> attach(parts, own));
  }

  private void attach(Parts parts, Postgres own) {
    if (guard.filter(living -> living.life().isRunning()).isPresent()) {
      beginAgent(parts, own);
      return;
    }
    guard.ifPresent(old -> old.life().end());
    guard = Optional.empty();
    if (!disk.isPaused()) {
      own.killAll(Optional.empty());
    }
    sim.agenda()
        .after(
            sim.delay(200, 600),
            parts.life(),
            () -> {
              if (!disk.isPaused() && own.isAnythingLeft()) {
                attach(parts, own);
              } else {
                beginGuard(own);
                beginAgent(parts, own);
              }
            });
  }

  private void beginGuard(Postgres own) {
    Parts parts = new Parts(sim, clock, disk, new Life(id() + " guard"), keeper);
    keeper.runIn(parts.life());
    GuardHost fresh = new GuardHost(parts, own, segment);
    guard = Optional.of(fresh);
    fresh.begin();
  }

  private void beginAgent(Parts parts, Postgres own) {
    AgentSetup about =
        new AgentSetup(id(), setup.database(), setup.lease(), setup.election(), Optional.empty());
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
  public void receive(Envelope envelope) {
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
  public void ask(Command command) {
    daemon.ifPresent(life -> life.run(() -> voter.ifPresent(host -> host.ask(command))));
  }

  /** Passes on Akka Cluster's view of the members, which may be wrong. */
  public void hint(Map<NodeId, Membership.State> view) {
    daemon.ifPresent(life -> life.run(() -> voter.ifPresent(host -> host.hint(view))));
  }

  /** Kills the daemon. The guard and PostgreSQL keep running. */
  public void killDaemon() {
    daemon.ifPresent(life -> {
      sim.trace().news(id(), "dies", "daemon");
      voter.ifPresent(VoterHost::crash);
      life.end();
      agent.ifPresent(AgentHost::crash);
    });
    // A power failure also ends a daemon that has opened the journal and has no voter yet (V3).
    disk.closeJournal(clock.now());
    daemon = Optional.empty();
    voter = Optional.empty();
    agent = Optional.empty();
  }

  /**
   * Sends SIGINT to the daemon, which finishes its write. The guard and PostgreSQL keep running.
   */
  public void stopDaemon() {
    voter.ifPresent(VoterHost::finish);
    killDaemon();
  }

  /** Kills the guard. The daemon then ends itself, and the kernel may tell PostgreSQL to quit. */
  public void killGuard(boolean postgresGoesWithIt) {
    guard.ifPresent(found -> {
      sim.trace().news(id(), "dies", "guard");
      found.life().end();
    });
    guard = Optional.empty();
    if (postgresGoesWithIt) {
      postgres.ifPresent(own -> sim.agenda().after(sim.delay(5, 40), own::quit));
    }
    sim.agenda().after(sim.briefDelay(100, 1_000), this::killDaemon);
  }

  /** Cuts the machine's power. */
  public void powerOff() {
    powered = false;
    sim.network().silence(id(), true);
    frozen = false;
    card.freeze(false);
    card.dropVip();
    keeper.powerOff();
    killDaemon();
    guard.ifPresent(found -> found.life().end());
    guard = Optional.empty();
    postgres.ifPresent(Postgres::cutPower);
    sim.trace().news(id(), "is", "off");
  }

  /** Replaces the machine with one of the same name that is off and has empty disks. */
  public void replaceMachine(String machine) {
    powerOff();
    disk.loseJournal();
    store.lose();
    postgres.ifPresent(Postgres::loseDisk);
    setup =
        new VoterSetup(
            setup.self(),
            setup.database(),
            setup.lease(),
            setup.election(),
            setup.order(),
            setup.settingsHash(),
            machine,
            setup.members(),
            Optional.empty());
  }

  /** Returns the lease timings in the node's configuration file. */
  public LeaseTimings lease() {
    return setup.lease();
  }

  /** Changes the timings in the file that the next daemon reads. */
  public void configure(Profile profile) {
    configure(setup.database(), profile.lease(), profile.election());
  }

  /** Changes the database's entry in the file that the next daemon reads. */
  public void configure(DatabaseSettings database) {
    configure(database, setup.lease(), setup.election());
  }

  private void configure(DatabaseSettings database, LeaseTimings lease, ElectionTimings election) {
    setup =
        new VoterSetup(
            setup.self(),
            database,
            lease,
            election,
            setup.order(),
            setup.settingsHash(),
            setup.machine(),
            setup.members(),
            Optional.empty());
  }

  /** Returns whether the VIP is on the node's network interface. */
  public boolean hasVip() {
    return card.hasVip();
  }

  /** Returns whether a guard or the address's lifetime ensures that the VIP will be removed. */
  public boolean watchesVip() {
    return guard.isPresent() || card.isLimited();
  }

  public boolean isPowered() {
    return powered;
  }

  /** Freezes the whole machine. Its clocks keep running. */
  public void freeze() {
    sim.trace().news(id(), "is", "frozen");
    frozen = true;
    card.freeze(true);
    lives().forEach(life -> life.freeze(sim.now()));
  }

  /** Wakes the machine. Each process resumes at a slightly different time. */
  public void wake() {
    sim.trace().news(id(), "is", "awake");
    frozen = false;
    card.freeze(false);
    lives().forEach(life -> sim.agenda().after(sim.delay(0, 20), () -> wakeUnlessFrozen(life)));
  }

  private List<Life> lives() {
    List<Life> lives = new ArrayList<>(daemon.stream().toList());
    guard.ifPresent(found -> lives.add(found.life()));
    postgres.flatMap(Postgres::life).ifPresent(lives::add);
    postgres.flatMap(Postgres::orphanLife).ifPresent(lives::add);
    return lives;
  }

  /** Wakes a process, unless the machine has been frozen again in the meantime. */
  private void wakeUnlessFrozen(Life life) {
    if (!frozen) {
      life.wake(sim.now());
    }
  }

  /** Freezes or wakes only the daemon. */
  public void freezeDaemon(boolean frozen) {
    daemon.ifPresent(life -> set(life, frozen));
  }

  /** Freezes or wakes only PostgreSQL. */
  public void freezePostgres(boolean frozen) {
    postgres.flatMap(Postgres::life).ifPresent(life -> set(life, frozen));
  }

  private void set(Life life, boolean freezes) {
    if (freezes) {
      life.freeze(sim.now());
    } else if (!frozen) {
      life.wake(sim.now());
    }
  }

  Optional<Life> daemon() {
    return daemon;
  }

  public boolean hasDaemon() {
    return daemon.isPresent();
  }

  public boolean isFrozen() {
    return frozen;
  }

  public Optional<Postgres> postgres() {
    return postgres;
  }

  public Optional<VoterHost> voter() {
    return voter;
  }

  public Optional<AgentHost> agent() {
    return agent;
  }

  public Optional<GuardHost> guard() {
    return guard;
  }

  public SimKeeper keeper() {
    return keeper;
  }

  public Disk disk() {
    return disk;
  }

  public NodeClock clock() {
    return clock;
  }
}
