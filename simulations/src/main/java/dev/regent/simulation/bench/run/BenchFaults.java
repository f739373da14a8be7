package dev.regent.simulation.bench.run;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.drill.fault.HeldReplay;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Replication;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** All faults of the benchmark. */
public final class BenchFaults {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration UNDISTURBED = Duration.ofSeconds(1);
  private static final Duration RESTART = Duration.ofSeconds(10);
  private static final Duration SWITCHOVER_LIMIT = Duration.ofMinutes(2);

  private static final List<BenchFault> ALL =
      List.of(
          BenchFault.of(
              "postmaster-killed", Duration.ZERO, BenchFaults::killPostmaster, BenchFaults::rejoin),
          BenchFault.of("switchover", Duration.ZERO, BenchFaults::switchOver, BenchFaults::rejoin),
          BenchFault.of("node-killed", Duration.ZERO, BenchFaults::killNode, BenchFaults::bootNode),
          BenchFault.of(
              "cable-pulled",
              MINUTE,
              at -> at.stage().setCarrier(at.primaryNode(), false),
              at -> at.stage().setCarrier(at.primaryNode(), true)),
          BenchFault.of(
              "daemon-frozen", MINUTE, BenchFaults::freezeDaemon, BenchFaults::thawDaemon),
          BenchFault.of(
              "replication-cut",
              MINUTE,
              at -> at.stage().cut(at.primaryNode(), at.standbyNode()),
              at -> at.stage().heal()),
          BenchFault.of(
              "witness-killed", MINUTE, BenchFaults::killWitness, BenchFaults::bootWitness),
          BenchFault.of(
              "data-disk-stalled",
              MINUTE,
              at -> Disks.freeze(at.stage().place(), at.primaryNode()),
              at -> Disks.thaw(at.stage().place(), at.primaryNode())),
          BenchFault.of(
              "daemon-killed", RESTART, at -> killDaemons(at, List.of(at.primaryNode())), at -> {}),
          BenchFault.of("daemons-killed", RESTART, at -> killDaemons(at, nodes(at)), at -> {}),
          BenchFault.of("all-restarted", Duration.ZERO, BenchFaults::restartAll, at -> {}),
          new BenchFault("replay-conflict", Duration.ZERO, BenchFaults::holdReplay));

  private BenchFaults() {}

  /** Returns the names of the faults, in the order in which they are injected. */
  public static List<String> names() {
    return ALL.stream().map(BenchFault::name).toList();
  }

  /** Returns whether the fault lasts a minute, however soon clients can write again. */
  public static boolean isLasting(String name) {
    return named(name).lasts().equals(MINUTE);
  }

  /** Returns whether the fault needs data nodes with disks that can be stalled. */
  static boolean stallsDisks(String name) {
    return name.equals("data-disk-stalled");
  }

  static BenchFault named(String name) {
    return ALL.stream().filter(trouble -> trouble.name().equals(name)).findFirst().orElseThrow();
  }

  /**
   * Returns a fault that kills all processes on the primary's machine while its last commit has not
   * reached the standby.
   */
  static BenchFault machineLost() {
    return new BenchFault(
        "machine-lost",
        Duration.ZERO,
        at -> {
          Sql sql = Sql.at(at.primary(), at.contender().superuser(), Sql.Patience.USUAL);
          String senders = sql.value("SELECT string_agg(pid::text, ',') FROM pg_stat_replication");
          return BenchFault.ready(
              at, _ -> killWithUnsentWal(at, sql, senders), BenchFaults::bootNode);
        });
  }

  /**
   * Freezes the WAL senders, writes more WAL, and then kills the node. A primary that is only
   * killed has often sent all its WAL, and then needs no rewind.
   */
  private static void killWithUnsentWal(RolesBeforeFault at, Sql primary, String senders)
      throws SQLException {
    try (primary) {
      Stream.of(senders.split(",", -1))
          .filter(pid -> !pid.isEmpty())
          .map(Long::valueOf)
          .forEach(Signals::freeze);
      var _ = Replication.position(primary);
    } finally {
      killNode(at);
    }
  }

  private static void killPostmaster(RolesBeforeFault at) {
    Signals.killPostmaster(at.primary());
    at.contender().crashed(at.primaryNode(), at.standbyNode());
  }

  private static void rejoin(RolesBeforeFault at) {
    at.contender().rejoin(at.primaryNode(), at.standbyNode());
  }

  private static void switchOver(RolesBeforeFault at) {
    at.contender().switchover(at.primaryNode(), at.standbyNode());
    // Wait before polling: each poll opens new connections, which would take CPU time from a
    // switchover that is still running.
    Await.pass(UNDISTURBED);
    Await.until(
        SWITCHOVER_LIMIT,
        "%s is primary after the switchover".formatted(at.standbyNode()),
        () -> RolesBeforeFault.primaries(at.contender()).contains(at.standby()));
  }

  private static void killNode(RolesBeforeFault at) {
    kill(at, at.primaryNode());
  }

  private static void bootNode(RolesBeforeFault at) {
    at.contender().release(at.primaryNode());
  }

  private static void killWitness(RolesBeforeFault at) {
    kill(at, at.stage().witness());
  }

  private static void bootWitness(RolesBeforeFault at) {
    at.contender().release(at.stage().witness());
  }

  private static void kill(RolesBeforeFault at, NodeId node) {
    at.contender().hold(node);
    at.stage().killAll(node);
  }

  private static List<NodeId> nodes(RolesBeforeFault at) {
    return List.of(at.primaryNode(), at.standbyNode(), at.stage().witness());
  }

  /** Kills the daemons, and starts them again at once. */
  private static void killDaemons(RolesBeforeFault at, List<NodeId> nodes) {
    Contender system = at.contender();
    List<NodeId> running = nodes.stream().filter(node -> !system.daemon(node).isEmpty()).toList();
    List<Long> killed = running.stream().flatMap(node -> system.daemon(node).stream()).toList();
    killed.forEach(Signals::kill);
    for (NodeId node : running) {
      Await.until(
          RESTART,
          "the daemon of %s has exited".formatted(node),
          () -> Collections.disjoint(killed, system.daemon(node)));
      system.restartDaemon(node);
    }
  }

  private static void restartAll(RolesBeforeFault at) {
    nodes(at).forEach(at.contender()::hold);
    nodes(at).forEach(at.stage()::killAll);
    nodes(at).forEach(at.contender()::release);
  }

  private static void freezeDaemon(RolesBeforeFault at) {
    List<Long> daemon = at.contender().daemon(at.primaryNode());
    if (daemon.isEmpty()) {
      throw new DrillFailed("no daemon runs on " + at.primaryNode());
    }
    daemon.forEach(Signals::freeze);
  }

  private static void thawDaemon(RolesBeforeFault at) {
    at.contender().daemon(at.primaryNode()).forEach(Signals::thaw);
  }

  private static BenchFault.Ready holdReplay(RolesBeforeFault at) throws SQLException {
    Sql reader = open(at, false);
    try (Sql sql = open(at, true);
        Sql standby =
            Sql.open(at.standby().endpoint(), at.contender().superuser(), Sql.Patience.LONG)) {
      HeldReplay.by(reader, sql, standby);
    } catch (SQLException | DrillFailed failed) {
      reader.close();
      throw failed;
    }
    return BenchFault.ready(at, BenchFaults::killPostmaster, healed -> reader.close());
  }

  private static Sql open(RolesBeforeFault at, boolean primary) throws SQLException {
    return Sql.open(
        (primary ? at.primary() : at.standby()).endpoint(),
        at.contender().client(),
        Sql.Patience.LONG);
  }
}
