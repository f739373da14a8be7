package dev.regent.simulation.life;

import static dev.regent.simulation.systemd.PackagedCluster.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Reboots, crashes and partitions. The cluster must recover from each without an operator. */
final class Faults {
  /** This is longer than the lease. */
  private static final Duration PARTITION = Duration.ofSeconds(12);

  private Faults() {}

  static void reboot(Life life) throws IOException {
    life.hosts.reboot(List.of(victim(life)));
  }

  static void rebootAll(Life life) throws IOException {
    life.hosts.reboot(life.nodes);
  }

  static void cutPower(Life life) throws IOException {
    NodeId node = victim(life);
    life.hosts.cutPower(node);
    life.hosts.powerOn(node);
  }

  static void cutAllPower(Life life) throws IOException {
    life.nodes.forEach(life.hosts::cutPower);
    for (NodeId node : life.nodes) {
      life.hosts.powerOn(node);
    }
  }

  static void killPostgres(Life life) {
    life.hosts.await(
        life.primary, "kill -KILL $(head -1 %s/postmaster.pid | tr -d -)".formatted(Machines.DATA));
  }

  static void killDaemon(Life life) {
    life.hosts.run(victim(life), "systemctl kill --kill-whom=main --signal=KILL regent");
  }

  /** The clients use the pooler on a whenever it is there. */
  static void killPooler(Life life) {
    List<Long> poolers = life.hosts.processes(A, "^\\S*pgbouncer ");
    assertThat(poolers).as("the processes of PgBouncer").isNotEmpty();
    poolers.forEach(Signals::kill);
  }

  /** Cuts one link. The check after every step cuts all links of the primary. */
  static void partition(Life life) {
    NodeId node = victim(life);
    NodeId other = life.oneOf(life.nodes.stream().filter(it -> !it.equals(node)).toList());
    life.cluster.whileCutOff(
        node,
        List.of(other),
        () -> {
          Await.pass(PARTITION);
          new Advice(life.cluster).assertIsAcceptedBriefly();
        });
  }

  /** Chooses any node, but most often the primary. */
  private static NodeId victim(Life life) {
    return life.oneOf(List.of(life.primary, life.oneOf(life.nodes)));
  }
}
