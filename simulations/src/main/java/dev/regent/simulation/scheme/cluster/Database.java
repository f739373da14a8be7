package dev.regent.simulation.scheme.cluster;

import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.world.base.Life;
import java.util.function.Consumer;

/**
 * A minimal model of a PostgreSQL server: a log of rows, whether it is in recovery, and its
 * upstream. A crash never loses a row that the server has written.
 */
public final class Database {
  /** The state of the server. */
  public enum State {
    STOPPED,
    STARTING,
    RUNNING,
    /** The server is frozen, but its processes and its port still exist. */
    HUNG,
    /** The postmaster is gone, but some of its children remain. */
    ORPHANED,
    /** There is no data directory. */
    EMPTY
  }

  private final SchemeHost host;
  private final SchemeCluster cluster;
  private final Log log;
  private State state = State.RUNNING;
  private boolean recovery = true;
  private boolean crashed;
  private boolean doorStuck;
  private boolean ordered;
  private SchemeHost upstream;
  private Life server = new Life("postgres");

  Database(SchemeHost host, SchemeCluster cluster) {
    this.host = host;
    this.cluster = cluster;
    this.log = new Log();
    this.upstream = host;
  }

  public State state() {
    return state;
  }

  /** Returns the log, which survives a stop of the server. */
  public Log log() {
    return log;
  }

  /** Returns whether the server is configured as a standby, and so is read-only when it runs. */
  public boolean isInRecovery() {
    return recovery;
  }

  /** Returns whether the server runs and answers, in either role. */
  public boolean answers() {
    return host.runs() && state == State.RUNNING;
  }

  /** Returns whether the server {@link #answers} and its postmaster accepts new connections. */
  public boolean admits() {
    return answers() && !doorStuck;
  }

  public boolean isPrimary() {
    return answers() && !recovery;
  }

  public boolean isStandby() {
    return answers() && recovery;
  }

  /** Returns whether {@code ps} would find a postgres process. */
  public boolean hasProcesses() {
    return host.isOn() && state != State.STOPPED && state != State.EMPTY;
  }

  /** Returns whether the server was shut down cleanly, as opposed to having crashed. */
  public boolean isStoppedInOrder() {
    return state == State.STOPPED && ordered;
  }

  /** Returns the upstream, which is the server's own host if it follows no other. */
  public SchemeHost upstream() {
    return upstream;
  }

  void beginAsPrimary() {
    recovery = false;
    upstream = host;
    log.branch(cluster.nextTimeline());
  }

  /** Configures the server as a standby of another. */
  public void follow(SchemeHost other) {
    recovery = true;
    upstream = other;
  }

  /** Starts the server with its current data and configuration. */
  public void start() {
    if (state != State.STOPPED || !host.isOn()) {
      return;
    }
    state = State.STARTING;
    ordered = false;
    doorStuck = false;
    server = host.process("postgres");
    long takes = crashed ? cluster.times().recovery() : cluster.times().start();
    cluster.agenda().after(takes, server, () -> started());
  }

  private void started() {
    state = State.RUNNING;
    crashed = false;
    cluster.action(host, recovery ? "PostgreSQL runs as standby" : "PostgreSQL runs as primary");
  }

  /** Shuts down cleanly. Connected standbys receive the whole log first. */
  public void stop() {
    if (!hasProcesses()) {
      return;
    }
    if (isPrimary()) {
      cluster.streaming().flush(host);
    }
    ordered = state == State.RUNNING;
    crashed = !ordered;
    halt();
  }

  /** Ends the server at once, as a power loss or a signal does. */
  public void crash() {
    if (state != State.EMPTY && state != State.STOPPED) {
      crashed = true;
      ordered = false;
      halt();
    }
  }

  private void halt() {
    server.end();
    state = State.STOPPED;
    log.forgetWaiting();
  }

  /** Kills the postmaster, and leaves its backends behind. */
  public void killPostmasterOnly() {
    if (state == State.RUNNING) {
      crash();
      state = State.ORPHANED;
    }
  }

  /** Freezes every process of the server. */
  public void hang() {
    if (state == State.RUNNING) {
      state = State.HUNG;
      server.freeze(cluster.now());
    }
  }

  /** Hangs the postmaster: existing sessions continue, but new ones are not accepted. */
  public void hangPostmaster() {
    doorStuck = true;
  }

  /** Ends a hang of the server or its postmaster. */
  public void wake() {
    doorStuck = false;
    if (state == State.HUNG) {
      state = State.RUNNING;
      server.wake(cluster.now());
    }
  }

  /** Leaves recovery after the promotion time. Does nothing unless this is a running standby. */
  public void promote(Runnable done) {
    if (!isStandby()) {
      return;
    }
    cluster.action(host, "PostgreSQL is promoted");
    upstream = host;
    cluster
        .agenda()
        .after(
            cluster.times().promotion(),
            server,
            () -> {
              if (recovery) {
                beginAsPrimary();
                done.run();
              }
            });
  }

  /**
   * Stops the server, rewinds it to where it diverged from {@code other}, and configures it as a
   * standby of {@code other}, without starting it. If {@code other} cannot be reached, only the
   * rewind is skipped, and {@code done} still runs.
   */
  public void rewind(SchemeHost other, Runnable done) {
    crash();
    Life work = host.process("pg_rewind");
    cluster
        .agenda()
        .after(
            cluster.times().rewind(),
            work,
            () -> {
              if (other.database().answers()
                  && cluster.wires().serversConnect(host.id(), other.id())) {
                log.rewindTo(other.database().log());
              }
              follow(other);
              done.run();
            });
  }

  /** Deletes the data and copies another server, which must answer when the copy completes. */
  public void copy(SchemeHost other, Consumer<Boolean> done) {
    loseData();
    Life work = host.process("pg_basebackup");
    cluster
        .agenda()
        .after(
            cluster.times().backup(),
            work,
            () -> {
              boolean complete =
                  other.database().answers()
                      && cluster.wires().serversConnect(host.id(), other.id());
              if (complete) {
                log.copy(other.database().log());
                state = State.STOPPED;
                crashed = false;
                follow(other);
              }
              done.accept(complete);
            });
  }

  /** Deletes the data directory. */
  public void loseData() {
    crash();
    state = State.EMPTY;
    log.clear();
  }

  /** Commits a row. {@code acknowledged} runs at once, or after a synchronous standby has it. */
  public void write(int row, Runnable acknowledged) {
    log.append(row);
    if (cluster.isSynchronous()) {
      log.await(acknowledged);
    } else {
      acknowledged.run();
    }
  }

  /** Returns whether a client's commit would be acknowledged. */
  public boolean commits() {
    return isPrimary() && (!cluster.isSynchronous() || cluster.streaming().hasStandby(host));
  }

  NodeSnapshot.Part part() {
    return switch (state) {
      case STOPPED, STARTING, ORPHANED -> NodeSnapshot.Part.DOWN;
      case EMPTY -> NodeSnapshot.Part.EMPTY;
      case HUNG -> NodeSnapshot.Part.FROZEN;
      case RUNNING ->
          recovery
              ? NodeSnapshot.Part.STANDBY
              : commits() ? NodeSnapshot.Part.PRIMARY : NodeSnapshot.Part.CLOSED;
    };
  }

  /**
   * Returns whether {@code pg_controldata} says "in production", as it still does after a crash.
   */
  public boolean saysInProduction() {
    return !recovery && state != State.EMPTY && !isStoppedInOrder();
  }
}
