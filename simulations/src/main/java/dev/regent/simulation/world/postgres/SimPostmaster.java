package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Sim;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** One postmaster and its children, from their start to their exit. */
final class SimPostmaster {
  /** The stage that a server has reached. */
  enum Phase {
    STARTING,
    RECOVERY,
    PRIMARY
  }

  /** Whether the server reads the archive. Regent overrides the setting at each start (A3). */
  enum RestoreCommand {
    CONFIGURED,
    OVERRIDDEN
  }

  private static final long PAGE_BYTES = 8192;

  private final Postgres home;
  private final Sim sim;
  private final Life life;
  private final SimDirectory directory;
  private final long pid;
  private final Commits commits;
  private final boolean readsArchive;
  private Phase phase = Phase.STARTING;
  private final SimReplay replay;
  private final SimReplication replication;
  private final Lsn consistentAt;
  private boolean exhausted;
  private boolean consistent;
  private boolean promoting;
  private boolean hung;
  private boolean crowded;
  private Optional<Long> promotedByHandAt = Optional.empty();

  SimPostmaster(Postgres home, SimDirectory directory, long pid, RestoreCommand command) {
    this.readsArchive = command == RestoreCommand.CONFIGURED;
    if (readsArchive) {
      home.archive().steer(directory);
    }
    this.home = home;
    this.sim = home.sim();
    this.directory = directory;
    this.pid = pid;
    this.life = new Life(home.node() + " postgres " + pid);
    this.commits = new Commits(directory.names);
    this.consistentAt = directory.replayed;
    this.replay = new SimReplay(home, life, directory, this::advanced);
    this.replication = new SimReplication(this, sim, directory);
  }

  /**
   * Starts recovery. The server accepts connections once it is consistent, and begins to stream
   * once it has replayed its local WAL.
   */
  void start() {
    wal().forgetTorn();
    Runnable recover =
        () ->
            home.strain().steps().take(LongStep.CRASH_RECOVERY, life, () -> onDisk(replay::begin));
    sim.agenda().after(sim.delay(40, 400), life, recover);
  }

  private void advanced() {
    if (phase == Phase.STARTING && replay.reached().isAtLeast(consistentAt)) {
      phase = Phase.RECOVERY;
      replication.replyPeriodically();
    }
    if (phase == Phase.RECOVERY && !exhausted && replay.isDone()) {
      exhausted = true;
      sim.agenda().after(sim.delay(5, 60), life, this::waitForMore);
    }
  }

  private void waitForMore() {
    consistent = true;
    replication.retrieve();
  }

  /** Runs a write once the volume answers. If the volume is full, the server exits instead. */
  void onDisk(Runnable written) {
    home.volume()
        .whenItAnswers(
            life,
            () -> {
              if (home.volume().isFull()) {
                home.outOfSpace(this);
              } else {
                written.run();
              }
            });
  }

  void received(Wal.Chunk chunk) {
    wal().receive(chunk);
    replay.goOn();
  }

  SimReplay replay() {
    return replay;
  }

  SimReplication replication() {
    return replication;
  }

  void confirmed() {
    commits.release(replication::walSenders, List.of());
  }

  /** Commits one row, and calls {@code acknowledged} if and when the commit completes. */
  void commit(int row, IntConsumer acknowledged) {
    Lsn end = wal().append(wal().timeline(), row, sim.random().between(50, 200));
    sim.agenda()
        .after(
            sim.briefDelay(200, 2_500), life, () -> onDisk(() -> flushed(end, row, acknowledged)));
  }

  private void flushed(Lsn end, int row, IntConsumer acknowledged) {
    wal().flush(end);
    replication.pump();
    commits.await(end, row, acknowledged);
    confirmed();
  }

  /** Flushes all records so far, and the first part of a new one. */
  void writePart(long bytes) {
    Lsn begin = wal().insertEnd();
    wal().append(wal().timeline(), Wal.NO_ROW, bytes);
    // WAL is flushed up to the end of a record or of a page.
    Lsn part =
        new Lsn(begin.value() + sim.random().between(PAGE_BYTES, bytes - 1)).roundDown(PAGE_BYTES);
    onDisk(() -> {
      wal().flush(part);
      replication.pump();
    });
  }

  /**
   * Leaves recovery onto this timeline after replaying all local WAL, even if replay was paused.
   * The end-of-recovery record is flushed first.
   */
  void promote(TimelineId timeline) {
    if (phase != Phase.RECOVERY || promoting || hung) {
      return;
    }
    promoting = true;
    replication.stopReceiving();
    replay.hold(false);
    endRecovery(timeline);
  }

  private void endRecovery(TimelineId timeline) {
    sim.agenda()
        .after(
            sim.delay(25, 150),
            life,
            () -> {
              if (replay.isDone() && !(readsArchive && home.archive().hangs())) {
                onDisk(() -> leaveRecovery(timeline));
              } else {
                endRecovery(timeline);
              }
            });
  }

  private void leaveRecovery(TimelineId timeline) {
    wal().append(timeline, Wal.NO_ROW, 120);
    wal().flush(wal().insertEnd());
    phase = Phase.PRIMARY;
    promotedByHandAt = promotedByHandAt.map(_ -> sim.now());
    commits.visible.or(wal().rows());
    replication.stopSending();
    home.promoted(this);
  }

  /** Models a {@code pg_ctl promote} that bypasses the guard. */
  void promoteByHand() {
    if (phase == Phase.RECOVERY && !promoting) {
      promotedByHandAt = Optional.of(sim.now());
      promote(wal().timeline().next());
    }
  }

  /** Makes a promotion by hand count as Regent's own, because it has overtaken a granted one. */
  void acceptPromotion() {
    if (promotedByHandAt.isPresent()) {
      sim.probe().promoted(node(), wal().timeline(), wal().rows());
      promotedByHandAt = Optional.empty();
    }
  }

  /** Returns when the server was promoted by hand, if ever. */
  Optional<Long> promotedByHandAt() {
    return promotedByHandAt;
  }

  /**
   * Lets clients use up {@code max_connections}, or frees the connections again. The agent is not
   * affected, because it keeps the connections that it has.
   */
  void crowd(boolean is) {
    crowded = is;
  }

  boolean isCrowded() {
    return crowded;
  }

  void touch() {
    Lsn end = wal().append(wal().timeline(), Wal.NO_ROW, 64);
    onDisk(() -> {
      wal().flush(end);
      replication.pump();
    });
  }

  void announce(SyncRule rule) {
    commits.announce(rule);
    signalCheckpointer();
  }

  void settle(SyncRule rule) {
    commits.settle(rule);
    signalCheckpointer();
  }

  /**
   * Makes the checkpointer read the new settings. If checkpoints are slow, this happens only after
   * a whole checkpoint, because the model assumes that one has just begun.
   */
  private void signalCheckpointer() {
    long checkpoint = home.strain().steps().of(LongStep.CHECKPOINT);
    if (checkpoint == 0) {
      changeCommits(Commits::reloadCheckpointer);
    } else {
      confirmed();
      sim.agenda().after(checkpoint, life, () -> changeCommits(Commits::reloadCheckpointer));
    }
  }

  void changeCommits(Consumer<Commits> change) {
    change.accept(commits);
    confirmed();
  }

  /** Stops or continues the postmaster (SIGSTOP). Only existing sessions keep working. */
  void hang(boolean is) {
    hung = is;
  }

  boolean isHung() {
    return hung;
  }

  /** Returns whether the postmaster accepts connections and reacts to signals. */
  boolean answers() {
    return life.isRunning() && !hung;
  }

  /** Ends all processes of the server. */
  void halt() {
    life.end();
    if (phase == Phase.PRIMARY) {
      directory.replayed = wal().flushedEnd().lsn();
    }
    replication.stopSending();
    replication.stopReceiving();
  }

  Commits commits() {
    return commits;
  }

  Life life() {
    return life;
  }

  Postgres home() {
    return home;
  }

  NodeId node() {
    return home.node();
  }

  long pid() {
    return pid;
  }

  Wal wal() {
    return directory.wal;
  }

  Phase phase() {
    return phase;
  }

  Lsn replayed() {
    return phase == Phase.PRIMARY ? wal().byteEnd().lsn() : replay.reached();
  }

  /** Returns the end of a primary's flushed bytes, or of a standby's last complete record. */
  WalPosition end() {
    return phase == Phase.PRIMARY ? wal().byteEnd() : wal().flushedEnd();
  }

  boolean isConsistent() {
    return consistent || phase == Phase.PRIMARY;
  }

  /** Returns whether the startup process has replayed all local WAL and wants to stream more. */
  boolean isWaitingForWal() {
    return phase == Phase.RECOVERY && !promoting && isReplayed();
  }

  boolean isReplayed() {
    return consistent && replay.isDone();
  }
}
