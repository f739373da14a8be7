package dev.regent.simulation.scheme.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.scenario.Recording.Kind;
import dev.regent.simulation.scenario.Recording.Mark;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.SplitMix;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The simulated cluster on which the model of a deployment without Regent runs, such as one with
 * Patroni or keepalived. It has data nodes, of which the first is the primary, and witnesses. At
 * time 0 the primary already serves and the standbys follow it. All randomness comes from the seed.
 */
public final class SchemeCluster {
  private final Agenda agenda = new Agenda();
  private final SplitMix random;
  private final Wires wires;
  private final List<SchemeHost> hosts = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();
  private final Streaming streaming;
  private final SchemeClients clients;
  private final SchemeTimes times;
  private final boolean synchronous;
  private int timelines;

  private SchemeCluster(WorldSettings settings, SchemeTimes times, boolean synchronous) {
    this.random = new SplitMix(settings.seed());
    this.times = times;
    this.synchronous = synchronous;
    settings.dataNodes().forEach(id -> hosts.add(new SchemeHost(id, this, true)));
    settings.witnesses().forEach(id -> hosts.add(new SchemeHost(id, this, false)));
    this.wires = new Wires(agenda, random, hosts.stream().map(SchemeHost::id).toList());
    this.streaming = new Streaming(this, dataHosts());
    this.clients = new SchemeClients(this, primary());
  }

  /**
   * Returns a running cluster whose primary has the virtual IP address and is followed by every
   * standby.
   */
  public static SchemeCluster atRest(
      WorldSettings settings, SchemeTimes times, boolean synchronous) {
    SchemeCluster cluster = new SchemeCluster(settings, times, synchronous);
    cluster.primary().vip(true);
    cluster.primary().database().beginAsPrimary();
    cluster.standbys().forEach(each -> each.database().follow(cluster.primary()));
    cluster.streaming.start();
    cluster.clients.start();
    return cluster;
  }

  public Agenda agenda() {
    return agenda;
  }

  public SplitMix random() {
    return random;
  }

  public Wires wires() {
    return wires;
  }

  public Streaming streaming() {
    return streaming;
  }

  public SchemeClients clients() {
    return clients;
  }

  public SchemeTimes times() {
    return times;
  }

  /** Returns whether a commit waits for a standby. */
  public boolean isSynchronous() {
    return synchronous;
  }

  public long now() {
    return agenda.now();
  }

  /** Schedules an action that no fault of a machine can cancel. */
  public void after(long nanos, Runnable what) {
    agenda.after(nanos, what);
  }

  int nextTimeline() {
    return ++timelines;
  }

  /** Returns all machines, with the data nodes first. */
  public List<SchemeHost> hosts() {
    return List.copyOf(hosts);
  }

  public List<SchemeHost> dataHosts() {
    return hosts.stream().filter(SchemeHost::hasData).toList();
  }

  /** Returns the machines without data. */
  public List<SchemeHost> witnesses() {
    return hosts.stream().filter(host -> !host.hasData()).toList();
  }

  /** Returns the initial primary. */
  public SchemeHost primary() {
    return hosts.getFirst();
  }

  /** Returns the initial standbys. */
  public List<SchemeHost> standbys() {
    return dataHosts().stream().skip(1).toList();
  }

  /** Returns the machine of this name. */
  public SchemeHost host(NodeId id) {
    return hosts.stream().filter(host -> host.id().equals(id)).findFirst().orElseThrow();
  }

  /** Returns the other running machines whose daemons this one can reach. */
  public Stream<SchemeHost> reachable(SchemeHost from) {
    return hosts.stream()
        .filter(other -> other != from && other.runs())
        .filter(other -> wires.daemonsConnect(from.id(), other.id()));
  }

  /** Returns the primaries that this machine can reach. */
  public Stream<SchemeHost> primariesSeen(SchemeHost from) {
    return reachable(from).filter(other -> other.hasData() && other.database().isPrimary());
  }

  /** Adds a node's action to the recorded events of the run. */
  public void action(SchemeHost who, String text) {
    mark(Kind.DEED, who + ": " + text);
  }

  /** Adds a daemon's decision to the recorded events of the run. */
  public void decision(SchemeHost who, String text) {
    mark(Kind.DECISION, who + ": " + text);
  }

  /** Adds an event to the recorded events of the run. */
  public void mark(Kind kind, String text) {
    marks.add(new Mark(now(), kind, text));
  }

  List<Mark> marks() {
    return marks;
  }
}
