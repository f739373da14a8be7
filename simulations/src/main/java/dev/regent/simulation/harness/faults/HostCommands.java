package dev.regent.simulation.harness.faults;

import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ManagedCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.ManualActions;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Cuts;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.hosts.Network;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.Loads;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Performs the steps of a failure scenario, such as killing a process or dropping packets, on real
 * hosts, and undoes them. One thread performs the steps; any thread may call {@link #isOff} and
 * {@link #isFrozen}.
 */
public final class HostCommands {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  /** Patterns of PostgreSQL's process titles, which may begin with the cluster name. */
  private static final String CLIENTS_BACKEND = "postgres: ([^ ]+: )?app .*";

  private static final String RECEIVER = "postgres: ([^ ]+: )?walreceiver.*";

  private final ManagedCluster cluster;
  private final Network network;
  private final Consumer<String> tell;
  private final SortedSet<NodeId> off = new ConcurrentSkipListSet<>();
  private final SortedSet<NodeId> frozen = new ConcurrentSkipListSet<>();
  private final SortedSet<NodeId> held = new TreeSet<>();
  private final SortedMap<NodeId, ConnectionHog> crowds = new TreeMap<>();
  private final SortedMap<NodeId, Load.Running> loads = new TreeMap<>();
  private final Map<HostOperation, Consumer<NodeId>> operations =
      new EnumMap<>(HostOperation.class);
  private Cuts cuts = Cuts.NONE;

  /**
   * Creates the commands for one cluster.
   *
   * @param tell receives the answers to operators' commands
   */
  public HostCommands(ManagedCluster cluster, Network network, Consumer<String> tell) {
    this.cluster = cluster;
    this.network = network;
    this.tell = tell;
    machines();
    processes();
    people();
  }

  /** Returns whether the host is powered off. */
  public boolean isOff(NodeId node) {
    return off.contains(node);
  }

  public boolean isFrozen(NodeId node) {
    return frozen.contains(node);
  }

  /**
   * Performs a step and waits for it, but does not wait for the answer to an operator's command.
   *
   * @throws DrillFailed if the step is impossible, or its target process does not exist
   */
  public void perform(LabStep action) {
    switch (action) {
      case LabStep.OnNetwork change -> {
        cuts = change.change(cuts);
        network.apply(cuts);
      }
      case LabStep.Hurt(NodeId node, HostOperation operation) -> hurt(node, operation);
      case LabStep.Ask ask -> ask(ask);
      case LabStep.Cannot(String why) -> throw new DrillFailed("cannot be done here: " + why);
    }
  }

  /** Powers on, resumes and reconnects everything. An operator's pause stays in effect. */
  public void mend() {
    perform(new LabStep.Heal());
    for (NodeId node : cluster.nodes()) {
      hurt(node, isFrozen(node) ? HostOperation.WAKE : HostOperation.WAKE_DAEMON);
      hurt(node, HostOperation.WAKE_POSTGRES);
      hurt(node, isOff(node) ? HostOperation.POWER_ON : HostOperation.PLUG_CABLE);
      hurt(node, HostOperation.FREE_CONNECTIONS);
      hurt(node, HostOperation.END_LOAD);
      hurt(node, HostOperation.MEND_DISK);
      if (held.remove(node)) {
        goOn(node);
      }
      hurt(node, HostOperation.START_DAEMON);
    }
  }

  private void hurt(NodeId node, HostOperation operation) {
    Objects.requireNonNull(operations.get(operation), operation.name()).accept(node);
  }

  /** Returns whether the operation is implemented. */
  public boolean can(HostOperation operation) {
    return operations.containsKey(operation);
  }

  private void machines() {
    operations.put(HostOperation.POWER_OFF, this::powerOff);
    operations.put(HostOperation.POWER_ON, this::powerOn);
    operations.put(HostOperation.FREEZE, this::freeze);
    operations.put(HostOperation.WAKE, this::wake);
    operations.put(HostOperation.PULL_CABLE, node -> network.setCarrier(node.name(), false));
    operations.put(HostOperation.PLUG_CABLE, node -> network.setCarrier(node.name(), true));
    operations.put(HostOperation.FILL_DISK, node -> DiskFiller.of(wanted(node)).fill());
    operations.put(HostOperation.STALL_DISK, node -> Disks.freeze(directory(), node));
    operations.put(HostOperation.MEND_DISK, this::mendDisk);
    operations.put(HostOperation.LOSE_JOURNAL, this::loseJournal);
  }

  private void mendDisk(NodeId node) {
    cluster.directory().ifPresent(place -> Disks.thawIfFrozen(place, node));
    server(node).map(DiskFiller::of).ifPresent(DiskFiller::remove);
  }

  private void processes() {
    operations.put(HostOperation.KILL_DAEMON, this::killDaemon);
    operations.put(HostOperation.START_DAEMON, this::startDaemon);
    operations.put(HostOperation.STOP_DAEMON, this::stopDaemon);
    operations.put(HostOperation.FREEZE_DAEMON, node -> Signals.freeze(daemon(node)));
    operations.put(
        HostOperation.WAKE_DAEMON, node -> cluster.control(node).daemon().ifPresent(Signals::thaw));
    operations.put(
        HostOperation.KILL_GUARD,
        node -> Signals.kill(running(cluster.control(node).guard(), "guard", node)));
    operations.put(HostOperation.KILL_POSTMASTER, node -> Signals.kill(postmaster(node)));
    operations.put(
        HostOperation.STOP_POSTGRES, node -> Libc.kill(postmaster(node), Signals.INTERRUPT));
    operations.put(HostOperation.HANG_POSTGRES, node -> server(node).ifPresent(Signals::freezeAll));
    operations.put(HostOperation.WAKE_POSTGRES, node -> server(node).ifPresent(Signals::thawAll));
    operations.put(HostOperation.HANG_POSTMASTER, node -> Signals.freeze(postmaster(node)));
    operations.put(HostOperation.WAKE_POSTMASTER, node -> Signals.thaw(postmaster(node)));
    operations.put(
        HostOperation.KILL_BACKEND,
        node -> Signals.kill(running(working(node, CLIENTS_BACKEND), "backend", node)));
    operations.put(
        HostOperation.KILL_RECEIVER,
        node -> Signals.kill(running(working(node, RECEIVER), "receiver", node)));
  }

  private void people() {
    operations.put(HostOperation.LOSE_DATA, this::loseData);
    operations.put(HostOperation.FOREIGN_DATA, node -> delete(byHand(node).takeForeignData()));
    operations.put(HostOperation.REJOIN, this::rejoin);
    operations.put(HostOperation.START_POSTGRES, node -> byHand(node).start());
    operations.put(HostOperation.PROMOTE, node -> byHand(node).promote());
    operations.put(HostOperation.HOLD_REPLAY, this::holdReplay);
    operations.put(HostOperation.GO_ON_WITH_REPLAY, this::goOnWithReplay);
    operations.put(
        HostOperation.LOAD, node -> loads.put(node, Loads.bulkAt(wanted(node), cluster.client())));
    operations.put(HostOperation.END_LOAD, this::endLoad);
    operations.put(
        HostOperation.TAKE_CONNECTIONS, node -> crowd(node).take(wanted(node), cluster.client()));
    operations.put(HostOperation.FREE_CONNECTIONS, node -> crowd(node).go());
    operations.put(HostOperation.CANCEL_COMMITS, node -> byHand(node).cancelCommits());
    operations.put(HostOperation.DROP_OLD_WAL, node -> byHand(node).dropOldWal());
  }

  private void killDaemon(NodeId node) {
    cluster.control(node).hold();
    Signals.kill(daemon(node));
  }

  private void startDaemon(NodeId node) {
    if (!isOff(node)) {
      cluster.control(node).release();
    }
  }

  private long daemon(NodeId node) {
    return running(cluster.control(node).daemon(), "daemon", node);
  }

  private void loseJournal(NodeId node) {
    Path state = directory().files(node.name()).state();
    powerOff(node);
    empty(state, MemberKey.FILE);
  }

  private void rejoin(NodeId node) {
    stopDaemon(node);
    loseData(node);
    cluster.control(node).release();
  }

  private void holdReplay(NodeId node) {
    byHand(node).holdReplay(true);
    held.add(node);
  }

  private void goOnWithReplay(NodeId node) {
    held.remove(node);
    byHand(node).holdReplay(false);
  }

  private void endLoad(NodeId node) {
    Optional.ofNullable(loads.remove(node)).ifPresent(Load.Running::stop);
  }

  private void stopDaemon(NodeId node) {
    NodeControl control = cluster.control(node);
    control.hold();
    Libc.kill(daemon(node), Signals.TERMINATE);
    Await.until(
        STOP_LIMIT, "the daemon of %s ends".formatted(node), () -> control.daemon().isEmpty());
  }

  private ManualActions byHand(NodeId node) {
    return new ManualActions(cluster, wanted(node));
  }

  private Server wanted(NodeId node) {
    return server(node).orElseThrow(() -> new DrillFailed("no server is on %s".formatted(node)));
  }

  private ConnectionHog crowd(NodeId node) {
    return crowds.computeIfAbsent(node, _ -> new ConnectionHog());
  }

  /** Resumes replay. This may fail, for example if the server is no longer a standby. */
  private void goOn(NodeId node) {
    try {
      byHand(node).holdReplay(false);
    } catch (DrillFailed notNow) {
      tell.accept("replay of %s: %s".formatted(node, notNow.what()));
    }
  }

  private void powerOff(NodeId node) {
    off.add(node);
    frozen.remove(node);
    cluster.control(node).hold();
    // Freeze the processes and take the link down first, so that no process reacts to the death of
    // another, and the kernel cannot notify any peer.
    network.freeze(node.name());
    network.setCarrier(node.name(), false);
    network.killAll(node.name());
    network.forgetVip(node.name());
  }

  private void powerOn(NodeId node) {
    off.remove(node);
    network.setCarrier(node.name(), true);
    cluster.control(node).release();
  }

  private void freeze(NodeId node) {
    frozen.add(node);
    network.setForwarding(node.name(), false);
    network.freeze(node.name());
  }

  private void wake(NodeId node) {
    frozen.remove(node);
    network.setForwarding(node.name(), true);
    network.processes(node.name()).forEach(Signals::thaw);
  }

  private void loseData(NodeId node) {
    server(node)
        .map(Server::dataDirectory)
        .ifPresent(directory -> {
          Killer.killAll(directory, Killer.Manner.AT_ONCE, KILL_LIMIT);
          empty(directory);
        });
  }

  private static void empty(Path directory, String... kept) {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        if (Stream.of(kept).noneMatch(entry::endsWith)) {
          ClusterFiles.deleteTree(entry);
        }
      }
    } catch (IOException failed) {
      throw new DrillFailed("cannot empty %s: %s".formatted(directory, failed), failed);
    }
  }

  private static void delete(Path directory) {
    empty(directory);
    try {
      Files.delete(directory);
    } catch (IOException failed) {
      throw new DrillFailed("cannot delete %s: %s".formatted(directory, failed), failed);
    }
  }

  private ClusterDirectory directory() {
    return cluster
        .directory()
        .orElseThrow(() -> new DrillFailed("this fault needs a cluster of ./regent lab"));
  }

  private Optional<Server> server(NodeId node) {
    return cluster.servers().stream().filter(server -> server.node().equals(node)).findFirst();
  }

  private long postmaster(NodeId node) {
    return running(server(node).flatMap(Signals::postmaster), "postmaster", node);
  }

  private static long running(Optional<Long> process, String what, NodeId node) {
    return process.orElseThrow(() -> new DrillFailed("no %s runs on %s".formatted(what, node)));
  }

  /** Returns one of the node's PostgreSQL processes whose title matches the pattern. */
  private Optional<Long> working(NodeId node, String title) {
    List<ProcessStat> all =
        server(node).map(found -> Processes.in(found.dataDirectory())).orElse(List.of());
    return all.stream().map(ProcessStat::pid).filter(pid -> title(pid).matches(title)).findAny();
  }

  private static String title(long process) {
    return ProcessStat.commandLine(process).orElse("").replace('\0', ' ');
  }

  private void ask(LabStep.Ask ask) {
    Thread operator =
        ask.at()
            .map(node -> cluster.threadsOn(node).newThread(() -> ask(node, ask)))
            .orElseGet(() -> new Thread(() -> leader().ifPresent(node -> ask(node, ask))));
    operator.setName("operator");
    operator.setDaemon(true);
    operator.start();
  }

  private Optional<NodeId> leader() {
    return cluster.status().flatMap(ClusterStatus::leader);
  }

  private void ask(NodeId node, LabStep.Ask ask) {
    Map<String, Object> fields = ask.fields();
    CommandAnswer answer = cluster.ask(node, ask.command(), fields);
    tell.accept(
        "%s answers to %s %s: %s"
            .formatted(
                node, ask.command(), fields, answer.isAccepted() ? "accepted" : answer.text()));
  }
}
