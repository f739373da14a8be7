package dev.regent.simulation.world.postgres;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.base.Volume;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** PostgreSQL on one node: its data directory and the processes that run in it. */
public final class Postgres {
  /**
   * The base of the process ids of servers that are started by hand. The servers that a guard
   * starts get ids from a much higher range.
   */
  private static final long FIRST_BY_HAND = 1_000L;

  /** The process for actions of the kernel, which is never frozen and never ends. */
  private static final Life KERNEL = new Life("kernel");

  private final NodeId node;
  private final Sim sim;
  private final Volume volume;
  private final ServerLoad strain = new ServerLoad(this);
  private final ServerFacts facts = new ServerFacts(this);
  private final SimRestore restore = new SimRestore(this);
  private final SimRelay relay = new SimRelay(this);
  private final SimArchive archive = new SimArchive(this);
  private final SimUpgrade upgrade = new SimUpgrade(this);
  private final Function<NodeId, Optional<Postgres>> peers;
  private Supplier<AcknowledgedWal> acknowledged = () -> AcknowledgedWal.NONE;
  private LongConsumer exited = pid -> {};
  private Optional<SimDirectory> directory = Optional.empty();
  private boolean lostData;
  private Optional<SimDirectory> aside = Optional.empty();
  private Optional<SimPostmaster> server = Optional.empty();
  private Optional<Orphan> orphan = Optional.empty();
  private Optional<TimelineId> reserved = Optional.empty();
  private Optional<Long> unkillable = Optional.empty();
  private long byHand = FIRST_BY_HAND;

  public Postgres(NodeId node, Sim sim, Function<NodeId, Optional<Postgres>> peers) {
    this.node = node;
    this.sim = sim;
    this.volume = new Volume(sim.agenda());
    this.peers = peers;
  }

  /** Sets the listener that receives the process id of every postmaster that exits. */
  public void onExit(LongConsumer listener) {
    exited = listener;
  }

  /** Sets where the node's acknowledged positions are read before WAL is given up (A2). */
  public void readAcknowledgedFrom(Supplier<AcknowledgedWal> source) {
    acknowledged = source;
  }

  AcknowledgedWal acknowledged() {
    return acknowledged.get();
  }

  public SimArchive archive() {
    return archive;
  }

  public SimRelay relay() {
    return relay;
  }

  public NodeId node() {
    return node;
  }

  Sim sim() {
    return sim;
  }

  /** Returns the volume of the data directory. */
  public Volume volume() {
    return volume;
  }

  public ServerFacts facts() {
    return facts;
  }

  public ServerLoad strain() {
    return strain;
  }

  Optional<SimDirectory> directory() {
    return directory;
  }

  Optional<SimPostmaster> server() {
    return server;
  }

  /** Replaces the data directory, and sets the old one aside (D1). */
  void replace(SimDirectory next) {
    aside = directory.or(() -> aside);
    directory = Optional.of(next);
  }

  /** Deletes the directory that was set aside. */
  void clean() {
    if (aside.isPresent()) {
      aside = Optional.empty();
      sim.probe().deleted(node);
    }
  }

  void put(Optional<SimDirectory> next) {
    directory = next;
  }

  public SimUpgrade upgrade() {
    return upgrade;
  }

  public SimRestore restore() {
    return restore;
  }

  /** Returns another node's server if it is reachable from here and answers. */
  Optional<SimPostmaster> reachable(NodeId other) {
    return sim.network().connects(node, other)
        ? peers
            .apply(other)
            .flatMap(Postgres::server)
            .filter(SimPostmaster::answers)
            .filter(found -> found.phase() != SimPostmaster.Phase.STARTING)
        : Optional.empty();
  }

  Optional<SimDirectory> directoryOf(NodeId other) {
    return peers.apply(other).flatMap(Postgres::directory);
  }

  /** Returns whether the postmaster hangs, so that it does not react to signals. */
  public boolean isHung() {
    return server.filter(SimPostmaster::isHung).isPresent();
  }

  /** Starts a postmaster, in recovery, if none of the directory's processes is left (H1). */
  public boolean start(long pid) {
    return start(pid, SimPostmaster.RestoreCommand.OVERRIDDEN);
  }

  private boolean start(long pid, SimPostmaster.RestoreCommand command) {
    if (directory.isEmpty() || isAnythingLeft()) {
      return false;
    }
    SimPostmaster next = new SimPostmaster(this, directory.get(), pid, command);
    directory.get().shutDownAt = Optional.empty();
    server = Optional.of(next);
    next.start();
    return true;
  }

  public boolean isAnythingLeft() {
    return server.isPresent() || orphan.isPresent() || unkillable.isPresent();
  }

  /**
   * Returns the process ids that the guard finds when it scans for this data directory's processes,
   * one for each process tree: the postmaster, an orphaned backend, and a killed process that is
   * still blocked on the disk.
   */
  public List<Long> roots() {
    List<Long> roots = new ArrayList<>();
    server.ifPresent(found -> roots.add(found.pid()));
    orphan.ifPresent(found -> roots.add(found.server().pid() + 1));
    unkillable.ifPresent(roots::add);
    return List.copyOf(roots);
  }

  public boolean isInRecovery() {
    return server.filter(found -> found.phase() != SimPostmaster.Phase.PRIMARY).isPresent();
  }

  /**
   * Sets the timeline that the next promotion will use. On a real server, Regent forces that
   * timeline by creating empty history files (S5).
   */
  void reserve(Optional<TimelineId> timeline) {
    reserved = timeline;
  }

  /** Sends the promote signal to this postmaster. */
  public void promote(long pid) {
    server
        .filter(found -> found.pid() == pid)
        .ifPresent(found ->
            found.life().run(() -> found.promote(reserved.orElse(found.wal().timeline().next()))));
  }

  void promoted(SimPostmaster now) {
    sim.trace().news(node, "promoted", now.wal());
    if (now.promotedByHandAt().isEmpty()) {
      sim.probe().promoted(node, now.wal().timeline(), now.wal().rows());
    } else {
      directory.orElseThrow().promotedByHand();
      sim.probe().promotedByHand(node, new BitSet());
    }
  }

  /** Kills all processes, except for the given postmaster. */
  public void killAll(Optional<Long> spared) {
    orphan.ifPresent(found -> found.life().end());
    boolean had = orphan.isPresent();
    orphan = Optional.empty();
    if (server.filter(found -> spared.filter(pid -> pid == found.pid()).isEmpty()).isPresent()) {
      end(server.get());
    } else if (had && server.isEmpty()) {
      directory.ifPresent(found -> found.wal.loseUnflushed());
    }
  }

  /** Sends SIGQUIT. A hung postmaster ignores it, and a frozen one reacts when it wakes up. */
  public void quit() {
    server
        .filter(found -> !found.isHung())
        .ifPresent(found -> found.life().run(() -> endIfThere(found)));
  }

  private void endIfThere(SimPostmaster was) {
    if (server.filter(was::equals).isPresent()) {
      end(was);
    }
  }

  /** Sends SIGKILL to the postmaster only. A busy backend may survive. */
  public void killPostmaster(boolean leavesOrphan) {
    server.ifPresent(found -> {
      if (!leavesOrphan || found.phase() != SimPostmaster.Phase.PRIMARY) {
        end(found);
        return;
      }
      Orphan left = new Orphan(found.life().fork(node + " orphan"), found);
      orphan = Optional.of(left);
      end(found);
      left.work(this, sim.now() + sim.random().between(Nanos.SECOND, 60 * Nanos.SECOND));
    });
  }

  /** Completes a clean shutdown, whose last record has already been written. */
  void stopped(SimPostmaster was) {
    end(was);
  }

  private void end(SimPostmaster was) {
    was.halt();
    server = Optional.empty();
    reserved = Optional.empty();
    if (volume.isStalled()) {
      // A process blocked on the disk dies only when the disk answers, but commits nothing more.
      unkillable = Optional.of(was.pid() + 2);
      volume.whenItAnswers(KERNEL, () -> unkillable = Optional.empty());
    }
    // Unflushed WAL is lost only if no backend has outlived the postmaster. Such an orphan still
    // has the WAL buffers, and flushes them with its next commit.
    if (orphan.isEmpty()) {
      was.wal().loseUnflushed();
    }
    sim.trace().news(node, "postgres ended", was.wal());
    exited.accept(was.pid());
  }

  /** Ends all processes, even those that are blocked on the disk. */
  public void cutPower() {
    killAll(Optional.empty());
    unkillable = Optional.empty();
  }

  void outOfSpace(SimPostmaster was) {
    sim.trace().news(node, "postgres has", "no space left");
    endIfThere(was);
  }

  void startByHand() {
    byHand += 10;
    start(byHand, SimPostmaster.RestoreCommand.CONFIGURED);
  }

  /** Destroys the disk with the data directory. */
  public void loseDisk() {
    lostData = true;
    killAll(Optional.empty());
    directory = Optional.empty();
  }

  /** Returns whether a fault has ever destroyed this node's data. */
  public boolean hasLostData() {
    return lostData;
  }

  /** Starts a client's transaction, or returns false if the server refuses it at once. */
  public boolean write(int row, IntConsumer acknowledged) {
    Optional<SimPostmaster> open = welcoming();
    open.ifPresent(found ->
        found.commit(
            row,
            done -> {
              sim.probe().acknowledged(node, found.wal().timeline(), done);
              acknowledged.accept(done);
            }));
    return open.isPresent();
  }

  /** Lets a client read all visible rows, if this is a primary that accepts it. */
  public void read() {
    welcoming().ifPresent(found -> sim.probe().read(node, found.commits().visible));
  }

  private Optional<SimPostmaster> open() {
    return server
        .filter(found -> found.phase() == SimPostmaster.Phase.PRIMARY && found.life().isRunning())
        .filter(found -> directory.filter(disk -> disk.open).isPresent());
  }

  Optional<SimPostmaster> welcoming() {
    return open().filter(found -> !found.isCrowded());
  }

  /** Returns whether this is a primary that is open to clients. */
  public boolean isOpenPrimary() {
    return open().isPresent();
  }

  /** Returns whether a transaction could commit here now, even in an orphaned backend. */
  public boolean isWritable() {
    return orphan.filter(found -> found.life().isRunning()).isPresent()
        || server
            .filter(
                found -> found.phase() == SimPostmaster.Phase.PRIMARY && found.life().isRunning())
            .isPresent();
  }

  /** Wakes a frozen server or a hung postmaster. */
  public void wake() {
    life().ifPresent(found -> found.wake(sim.now()));
    hangPostmaster(false);
  }

  /** Stops or continues only the postmaster (SIGSTOP). Open sessions keep committing. */
  public void hangPostmaster(boolean is) {
    server.ifPresent(found -> found.hang(is));
  }

  public Optional<Life> life() {
    return server.map(SimPostmaster::life);
  }

  Optional<Orphan> orphan() {
    return orphan;
  }

  public Optional<Life> orphanLife() {
    return orphan.map(Orphan::life);
  }

  public TimelineId timeline() {
    return directory.map(found -> found.wal.timeline()).orElse(TimelineId.NONE);
  }

  /** Returns whether a server runs here out of recovery, whether or not it is open. */
  public boolean isPrimary() {
    return server.filter(found -> found.phase() == SimPostmaster.Phase.PRIMARY).isPresent();
  }

  void orphanEnded() {
    orphan = Optional.empty();
    directory.ifPresent(found -> found.wal.loseUnflushed());
  }
}
