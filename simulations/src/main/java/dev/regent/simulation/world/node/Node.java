package dev.regent.simulation.world.node;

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
  private final NodeConfiguration configuration;
  private final RegentProcesses processes;
  private final Optional<Postgres> postgres;
  private final Disk disk;
  private final NetworkCard card;
  private final SimKeeper keeper;
  private final SimStore store = new SimStore(() -> disk().recovered().state());
  private Optional<Snapshot> snapshot = Optional.empty();
  private boolean powered;
  private boolean frozen;

  public Node(
      Identity identity,
      Optional<Postgres> postgres,
      Consumer<Envelope> network,
      SimKeeper keeper) {
    this.keeper = keeper;
    this.sim = identity.sim();
    this.clock = identity.clock();
    this.configuration = new NodeConfiguration(identity.setup());
    this.card = identity.segment().card(identity.setup().self());
    this.postgres = postgres;
    this.disk = new Disk(identity.setup().self(), sim.agenda());
    postgres.ifPresent(server -> server.readAcknowledgedFrom(disk.acknowledged()::stored));
    this.processes = new RegentProcesses(this, identity, network);
  }

  /** The settings and the environment from which a node is built. */
  public record Identity(
      Sim sim, NodeClock clock, VoterSetup setup, Fidelity fidelity, Segment segment) {}

  public SimStore store() {
    return store;
  }

  public NodeId id() {
    return configuration.read().self();
  }

  public NodeConfiguration configuration() {
    return configuration;
  }

  RegentProcesses processes() {
    return processes;
  }

  /** Powers the machine on and starts its daemon. */
  public void start() {
    powered = true;
    sim.network().silence(id(), false);
    startDaemon();
  }

  public void startDaemon() {
    processes.startDaemon();
  }

  public void killDaemon() {
    processes.killDaemon();
  }

  public void stopDaemon() {
    processes.stopDaemon();
  }

  public void killGuard(boolean postgresGoesWithIt) {
    processes.killGuard(postgresGoesWithIt);
  }

  public void receive(Envelope envelope) {
    processes.receive(envelope);
  }

  public void ask(Command command) {
    processes.ask(command);
  }

  public void hint(Map<NodeId, Membership.State> view) {
    processes.hint(view);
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
    processes.endGuard();
    postgres.ifPresent(Postgres::cutPower);
    sim.trace().news(id(), "is", "off");
  }

  /**
   * Replaces the machine with one of the same name that is off and has no journal, WAL store or
   * data directory. The model keeps the rest of the {@link Disk}, such as the record that the
   * cluster is paused.
   */
  public void replaceMachine(String machine) {
    powerOff();
    disk.loseJournal();
    store.lose();
    postgres.ifPresent(Postgres::loseDisk);
    configuration.setMachine(machine);
  }

  /** Takes a snapshot of the machine's volumes, in place of the previous one. */
  public Snapshot takeSnapshot() {
    snapshot = Optional.of(Snapshot.of(this));
    return snapshot.get();
  }

  public Optional<Snapshot> snapshot() {
    return snapshot;
  }

  Sim sim() {
    return sim;
  }

  /** Returns whether the VIP is on the node's network interface. */
  public boolean hasVip() {
    return card.hasVip();
  }

  /** Returns whether a guard or the address's lifetime ensures that the VIP will be removed. */
  public boolean watchesVip() {
    return guard().isPresent() || card.isLimited();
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
    List<Life> lives = new ArrayList<>(processes.daemon().stream().toList());
    guard().ifPresent(found -> lives.add(found.life()));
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
    processes.daemon().ifPresent(life -> set(life, frozen));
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

  public boolean hasDaemon() {
    return processes.daemon().isPresent();
  }

  public boolean isFrozen() {
    return frozen;
  }

  public Optional<Postgres> postgres() {
    return postgres;
  }

  public Optional<VoterHost> voter() {
    return processes.voter();
  }

  public Optional<AgentHost> agent() {
    return processes.agent();
  }

  public Optional<GuardHost> guard() {
    return processes.guard();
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
