package dev.regent.simulation.life;

import static dev.regent.simulation.systemd.PackagedCluster.A;
import static dev.regent.simulation.systemd.PackagedCluster.B;
import static dev.regent.simulation.systemd.PackagedCluster.C;
import static dev.regent.simulation.systemd.PackagedCluster.W;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Adds, removes and replaces nodes, by the procedures in docs/operations/nodes.md. */
final class Members {
  private Members() {}

  static void add(Life life) throws IOException {
    life.hosts.powerOn(C);
    prepare(life, C);
    life.machines.setup().invite(Machines.setupOptions(life.cluster.version(life.primary))).join();
    assertThat(life.cluster.dataNodes()).contains(C);
    moveWal(life, C);
  }

  static void remove(Life life) {
    if (life.primary.equals(C)) {
      life.cluster.regent("switchover");
      life.cluster.awaitRest();
    }
    life.cluster.regent("remove-node --node c");
    assertThat(life.cluster.dataNodes()).containsExactlyInAnyOrder(A, B);
    life.hosts.await(C, "! pgrep -x postgres");
    life.hosts.cutPower(C);
  }

  static void replace(Life life) throws IOException {
    NodeId node = life.oneOf(List.of(A, B));
    replaceMachine(life, node);
    moveWal(life, node);
    life.cluster.awaitRest();
    rotateSecrets(life);
  }

  /** Destroys a machine with its disks, and invites a new one at the same address. */
  static void replaceMachine(Life life, NodeId node) throws IOException {
    String options = Machines.setupOptions(life.cluster.version(life.cluster.primary()));
    life.hosts.replace(node);
    if (node.equals(W)) {
      life.machines.setup().writeHostNames(W);
      life.machines.setup().install(life.machines.file(), W);
    } else {
      prepare(life, node);
    }
    life.clients.awaitWrites();
    assertThat(life.machines.setup().replace(node, node.equals(A) ? B : A, node, options))
        .contains("and the cluster is redundant");
  }

  private static void rotateSecrets(Life life) throws IOException {
    Supplier<String> trusted = () -> life.hosts.run(A, "cat /var/lib/regent/orders/authority.crt");
    String before = trusted.get();
    life.order("security rotate --grace 0", () -> !trusted.get().contains(before));
  }

  /** A new node looks for the versions of earlier backups where packages would install them. */
  private static void prepare(Life life, NodeId node) throws IOException {
    life.machines.prepare(List.of(node));
    for (int major : Machines.fetchedVersions()) {
      life.hosts.run(
          node, "ln -s $(dirname %s) /usr/lib/postgresql".formatted(Machines.binaries(major)));
    }
  }

  private static void moveWal(Life life, NodeId node) {
    life.cluster.awaitValue(node, "SELECT status FROM pg_stat_wal_receiver", "streaming");
    life.cluster.awaitRest();
    life.hosts.run(node, "systemctl stop regent");
    life.machines.moveWal(node);
    life.hosts.run(node, "systemctl start regent");
  }
}
