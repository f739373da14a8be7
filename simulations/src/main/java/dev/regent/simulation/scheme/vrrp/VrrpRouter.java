package dev.regent.simulation.scheme.vrrp;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Election.Advert;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SimTimer;
import java.util.List;

/**
 * Models keepalived on one node. It holds the virtual IP address while it is the master. Two
 * routers that do not hear each other both become master. A router that is killed without cleaning
 * up leaves the address in place.
 */
public final class VrrpRouter {
  private static final long ARP_AGAIN = 5 * Nanos.SECOND;

  private final SchemeHost host;
  private final SchemeCluster cluster;
  private final VrrpSettings settings;
  private final Notify notify;
  private final Track track;
  private final int address;
  private List<VrrpRouter> peers = List.of();
  private State state = State.STOPPED;
  private Life life = new Life("keepalived");
  private SimTimer patience;

  /** The state of a router. */
  private enum State {
    STOPPED,
    FAULT,
    BACKUP,
    MASTER
  }

  /** Creates a router that is not running yet. */
  public VrrpRouter(SchemeHost host, VrrpSettings settings, Check check, Notify notify) {
    this.host = host;
    this.cluster = host.cluster();
    this.settings = settings;
    this.notify = notify;
    this.address = cluster.hosts().indexOf(host);
    this.track = new Track(cluster.agenda(), settings.script(), check, this::checkChanged);
    this.patience = new SimTimer(cluster.agenda(), life, this::silence);
    host.onLink(this::linkChanged);
  }

  /** Sets the routers that receive this one's advertisements. */
  public void peers(List<VrrpRouter> others) {
    peers = others.stream().filter(other -> other != this).toList();
  }

  /** Returns whether the process exists. */
  public boolean isRunning() {
    return state != State.STOPPED && !life.isEnded();
  }

  public boolean isMaster() {
    return state == State.MASTER && !life.isEnded();
  }

  /**
   * Returns keepalived's process. Work that is scheduled in this process ends when keepalived does.
   */
  public Life life() {
    return life;
  }

  /**
   * Starts as if keepalived had been running for a while, with the given role and result of the
   * check.
   */
  public void beginAtRest(boolean isMaster, boolean checkSucceeds) {
    live();
    track.begin(life, checkSucceeds, cluster.random().between(1, settings.script().each()));
    boolean isFault = settings.script().weight() == 0 && !checkSucceeds;
    if (isMaster) {
      state = State.MASTER;
      cluster
          .agenda()
          .after(cluster.random().between(1, settings.advertEach()), life, this::advertise);
    } else {
      state = isFault ? State.FAULT : State.BACKUP;
      waitForAdverts(Election.patience(priority(), settings.advertEach()));
    }
    notify.started();
  }

  /** Models {@code systemctl start keepalived}. */
  public void start() {
    if (isRunning() || !host.runs()) {
      return;
    }
    cluster.action(host, "keepalived starts");
    live();
    host.vip(false);
    track.begin(life, false, Nanos.MILLI);
    state = settings.script().weight() == 0 || !host.isLinkUp() ? State.FAULT : State.BACKUP;
    waitForAdverts(Election.patience(priority(), settings.advertEach()));
    notify.started();
  }

  private void live() {
    life = host.process("keepalived");
    Life mine = life;
    patience = new SimTimer(cluster.agenda(), mine, this::silence);
  }

  /** Models {@code systemctl stop keepalived}. A master announces that it resigns. */
  public void stop() {
    if (!isRunning()) {
      return;
    }
    leave();
    state = State.STOPPED;
    life.end();
    cluster.action(host, "keepalived stops");
  }

  /** Models {@code kill -9} or a power loss. */
  public void die() {
    state = State.STOPPED;
    life.end();
  }

  /** Returns the current effective priority. */
  public int priority() {
    return Election.priority(settings, track.succeeds());
  }

  private void waitForAdverts(long nanos) {
    patience.set(cluster.now() + nanos);
  }

  private void silence() {
    if (state == State.BACKUP) {
      cluster.decision(
          host, "VRRP master with priority %d, hears nobody higher".formatted(priority()));
      state = State.MASTER;
      host.vip(true);
      announce();
      cluster.agenda().after(ARP_AGAIN, life, this::announce);
      advertise();
      notify.master();
    }
  }

  private void announce() {
    if (isMaster() && host.isLinkUp()) {
      cluster.clients().gratuitousArp(host);
    }
  }

  private void advertise() {
    if (isMaster()) {
      send(priority());
      cluster.agenda().after(settings.advertEach(), life, this::advertise);
    }
  }

  private void send(int priority) {
    Advert advert = new Advert(address, priority, settings.routerId(), settings.password());
    for (VrrpRouter peer : peers) {
      cluster
          .wires()
          .send(host.id(), peer.host.id(), () -> peer.life.run(() -> peer.receive(advert)));
    }
  }

  private void receive(Advert advert) {
    if (!advert.isFor(settings)) {
      return;
    }
    switch (state) {
      case STOPPED, FAULT -> {}
      case BACKUP -> backupHears(advert);
      case MASTER -> masterHears(advert);
    }
  }

  private void backupHears(Advert advert) {
    if (advert.priority() == Election.LEAVING) {
      waitForAdverts(Election.skew(priority(), settings.advertEach()));
    } else if (Election.isFollowed(advert, priority(), settings.preempt())) {
      waitForAdverts(Election.patience(priority(), settings.advertEach()));
    }
  }

  private void masterHears(Advert advert) {
    if (advert.priority() == Election.LEAVING) {
      send(priority());
    } else if (Election.givesWay(advert, priority(), address)) {
      cluster.decision(host, "VRRP backup, hears priority %d".formatted(advert.priority()));
      state = State.BACKUP;
      host.vip(false);
      waitForAdverts(Election.patience(priority(), settings.advertEach()));
    } else {
      send(priority());
      announce();
    }
  }

  private void leave() {
    if (isMaster()) {
      send(Election.LEAVING);
    }
    host.vip(false);
  }

  private void checkChanged() {
    String result = track.succeeds() ? "succeeds" : "fails";
    cluster.decision(host, "the check %s, priority %d".formatted(result, priority()));
    reconsider();
  }

  private void linkChanged() {
    if (isRunning()) {
      life.run(this::reconsider);
    }
  }

  private void reconsider() {
    boolean isFault = !host.isLinkUp() || (settings.script().weight() == 0 && !track.succeeds());
    if (isFault && state != State.FAULT) {
      leave();
      state = State.FAULT;
      cluster.decision(host, "VRRP fault, without the address");
      notify.fault();
    } else if (!isFault && state == State.FAULT) {
      state = State.BACKUP;
      waitForAdverts(Election.patience(priority(), settings.advertEach()));
    }
  }
}
