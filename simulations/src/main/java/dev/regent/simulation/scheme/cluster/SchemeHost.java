package dev.regent.simulation.scheme.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.base.Life;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine with a power state, a network interface that may hold the virtual IP address, and
 * processes that freeze and end with it.
 */
public final class SchemeHost {
  private final NodeId id;
  private final SchemeCluster cluster;
  private final boolean hasData;
  private final Database database;
  private final List<Life> processes = new ArrayList<>();
  private final List<Runnable> onBoot = new ArrayList<>();
  private final List<Runnable> onLink = new ArrayList<>();
  private boolean on = true;
  private boolean frozen;
  private boolean linkUp = true;
  private boolean vip;
  private int boots;
  private long clockAhead;

  SchemeHost(NodeId id, SchemeCluster cluster, boolean hasData) {
    this.id = id;
    this.cluster = cluster;
    this.hasData = hasData;
    this.database = new Database(this, cluster);
  }

  public NodeId id() {
    return id;
  }

  public SchemeCluster cluster() {
    return cluster;
  }

  /** Returns whether the machine has a server. A witness has none. */
  public boolean hasData() {
    return hasData;
  }

  public Database database() {
    return database;
  }

  /** Returns whether the machine is on and not frozen. */
  public boolean runs() {
    return on && !frozen;
  }

  boolean isOn() {
    return on;
  }

  boolean isFrozen() {
    return frozen;
  }

  /** Starts a new process on this machine. */
  public Life process(String name) {
    Life life = new Life(id + " " + name);
    if (frozen) {
      life.freeze(cluster.now());
    }
    processes.removeIf(Life::isEnded);
    processes.add(life);
    return life;
  }

  /** Calls {@code what} each time services start after a loss of power. */
  public void onBoot(Runnable what) {
    onBoot.add(what);
  }

  /** Calls {@code what} each time the network link goes down or comes up. */
  public void onLink(Runnable what) {
    onLink.add(what);
  }

  /** Ends all processes at once. The data on disk remains. */
  public void powerOff() {
    on = false;
    frozen = false;
    vip = false;
    boots++;
    processes.forEach(Life::end);
    processes.clear();
    database.crash();
  }

  /** Powers the machine on. Its services start after the boot time. */
  public void powerOn() {
    int mine = ++boots;
    cluster.after(
        cluster.times().boot(),
        () -> {
          if (!on && mine == boots) {
            on = true;
            onBoot.forEach(Runnable::run);
          }
        });
  }

  /** Freezes all processes. */
  public void freeze() {
    frozen = true;
    processes.forEach(life -> life.freeze(cluster.now()));
  }

  /** Wakes all processes. */
  public void wake() {
    frozen = false;
    List.copyOf(processes).forEach(life -> life.wake(cluster.now()));
  }

  public boolean isLinkUp() {
    return linkUp;
  }

  /** Takes the network link down or brings it up. */
  public void link(boolean up) {
    if (linkUp != up) {
      linkUp = up;
      onLink.forEach(Runnable::run);
    }
  }

  public boolean hasVip() {
    return vip;
  }

  /** Adds or removes the virtual IP address. */
  public void vip(boolean has) {
    vip = has;
  }

  /** Returns the machine's wall clock time. */
  public long clock() {
    return cluster.now() + clockAhead;
  }

  /** Moves the machine's wall clock by the given offset. */
  public void setClock(long ahead) {
    clockAhead += ahead;
  }

  @Override
  public String toString() {
    return id.name();
  }
}
