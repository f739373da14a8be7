package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.containers.TimescaleJobs;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.hosts.Podman;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/moving/containers.md for TimescaleDB with repmgr behind keepalived, and then changes
 * the primary's container from outside.
 */
@Tag("moving-containers")
class ContainerMigrationTest extends ContainerDeployment {
  /** As in common images, the server's user has an ID that means nothing on the host. */
  static final String IMAGE =
      """
      FROM localhost/debian
      RUN sed -i 's|^postgres:.*|postgres:x:999:999::/tmp:/bin/sh|' /etc/passwd && \
      install -d -m 1777 /run/postgresql /opt/conf
      COPY --chmod=755 entry /entry
      ENV PATH=%s:/usr/bin:/bin
      """;

  /** The settings lie outside the volume, and repmgrd is the first process. */
  static final String ENTRY_POINT =
      """
      #!/bin/sh -e
      cd /opt/conf
      cat >postgresql.conf <<END
      listen_addresses = '*'
      shared_buffers = 32MB
      shared_preload_libraries = 'repmgr,timescaledb'
      timescaledb.telemetry_level = off
      END
      printf 'local all all trust\\nhost all,replication all 192.0.2.0/24 trust\\n' >pg_hba.conf
      cat >repmgr.conf <<END
      node_id = $1
      node_name = 'pg-$1'
      conninfo = 'host=192.0.2.1$1 user=postgres dbname=postgres connect_timeout=10'
      data_directory = '/volume/data'
      pg_bindir = '%s'
      failover = 'automatic'
      promote_command = 'repmgr standby promote -f /opt/conf/repmgr.conf'
      follow_command = 'repmgr standby follow -f /opt/conf/repmgr.conf'
      END
      [ -e /volume/data/PG_VERSION ] || case $2 in
        primary) initdb -D /volume/data --data-checksums --no-sync ;;
        standby) pg_basebackup -D /volume/data -R -c fast \
        -d 'host=192.0.2.11 application_name=pg-2' ;;
      esac
      pg_ctl start -D /volume/data -o '-c config_file=/opt/conf/postgresql.conf' \
      -o '-c hba_file=/opt/conf/pg_hba.conf -c work_mem=7MB'
      repmgr -f repmgr.conf $2 register --force
      exec repmgrd -f repmgr.conf --daemonize=false --no-pid-file
      """;

  private static final String RUN_OLD =
      "podman run --detach --pull never --name %s --network host --restart always --user 999"
          + " --volume /run/disk/data:/volume/data database %s";

  private final Keepalived keepalived = new Keepalived(this);
  private FaultRunner faults;

  @Override
  protected void start(Path directory) throws IOException {
    require("keepalived", "keepalived");
    require("debootstrap", "debootstrap");
    bootWithPodman(directory);
    for (NodeId node : dataNodes) {
      hosts.run(node, Podman.importDebian(System.out::println));
      bin =
          hosts
              .run(
                  node,
                  "podman run --rm --network none debian sh -c 'ls -d /usr/lib/postgresql/*/bin'")
              .strip();
      hosts.run(node, "mkdir image; install -d -o 999 -m 700 data");
      hosts.write(node, "image/entry", ENTRY_POINT.formatted(bin));
      hosts.write(node, "image/Containerfile", IMAGE.formatted(bin));
      hosts.run(node, "podman build --network none --tag database image");
      hosts.run(
          node, RUN_OLD.formatted("pg", node.equals(A) ? "/entry 1 primary" : "/entry 2 standby"));
      hosts.awaitOutput(node, "podman logs pg", "monitoring");
    }
    keepalived.startAsking();
    configure(VIP_SETTING, CONTAINER_SETTINGS.formatted(999) + SOCKET_SETTING);
    faults = closeLater(new FaultRunner(cluster));
    TimescaleJobs.createHypertable(faults);
  }

  @Override
  public String psql(String sql) {
    return "podman exec pg " + super.psql(sql);
  }

  @Test
  @Order(1)
  void theDaemonRefusesAServerThatItDidNotStart() {
    assertRefused(hosts.attempt(A, "regent node"), "Regent did not start it");
  }

  @Test
  @Order(2)
  void adoptRefusesAContainerWithItsOwnEntryPoint() {
    assertRefused(hosts.attempt(A, "regent adopt"), "runs its own entry point");
  }

  @Test
  @Order(3)
  void thePrimarysContainerIsNotReplacedWhileRepmgrdWatchesIt() {
    assertRefused(
        hosts.attempt(A, "regent adopt --replace-container"),
        "repmgrd at 192.0.2.12 would promote");
  }

  @Test
  @Order(4)
  void theContainersAreReplacedAndThatCanBeRepeated() {
    keepalived.kill();
    MonotonicTime begin = ProbeClock.now();
    List.of(B, A, A).forEach(node -> hosts.run(node, "regent adopt --replace-container"));
    awaitValue(A, "SELECT state FROM pg_stat_replication", "streaming");
    faults.awaitWrites();
    System.out.printf("Writes were interrupted for %d ms.%n", faults.outageSince(begin).toMillis());
  }

  @Test
  @Order(5)
  void regentTakesOver() {
    takeOver();
  }

  @Test
  @Order(6)
  void survivesAnIsolatedPrimary() {
    faults.run("silent-drop");
  }

  @Test
  @Order(7)
  void theNewPrimaryHasTheSettingsOfTheOldCommandLine() {
    assertThat(faults.query("SHOW work_mem")).isEqualTo("7MB");
  }

  @Test
  @Order(8)
  void theNewPrimaryRunsInItsContainer() {
    hosts.run(B, "test -e /proc/%s/root/entry".formatted(postmaster(B)));
  }

  @Test
  @Order(9)
  void survivesAKilledPostmaster() {
    faults.failOver("postmaster killed", faults.operation(HostOperation.KILL_POSTMASTER), _ -> {});
  }

  @Test
  @Order(10)
  void survivesAFrozenDaemon() {
    faults.failOver(
        "daemon frozen",
        faults.operation(HostOperation.FREEZE_DAEMON),
        faults.operation(HostOperation.WAKE_DAEMON));
  }

  @Test
  @Order(11)
  void survivesAPausedContainer() {
    faults.failOver("podman pause", run("podman pause pg"), run("podman unpause pg"));
  }

  @Test
  @Order(12)
  void survivesARestartedContainer() {
    faults.failOver("podman restart", run("podman restart --time 0 pg"), _ -> {});
  }

  @Test
  @Order(13)
  void survivesARenamedAndStoppedContainer() {
    faults.failOver(
        "podman rename",
        run("podman rename pg other && podman stop --time 0 other"),
        node -> {
          awaitProblem("container pg cannot be inspected");
          hosts.run(node, "podman rename other pg");
        });
  }

  @Test
  @Order(14)
  void survivesARemovedContainer() {
    faults.failOver("podman rm", run("podman rm --force --time 0 pg"), this::recreate);
  }

  /** A container of the old kind comes first, then one without the binaries, then the right one. */
  private void recreate(NodeId node) {
    awaitProblem("podman create --name=pg");
    hosts.run(node, RUN_OLD.formatted("stray", "postgres -D /volume/data"));
    hosts.await(node, "(($(podman inspect -f {{.RestartCount}} stray) >= 3))");
    assertThat(hosts.run(node, "podman logs stray")).doesNotContain("ready to accept connections");
    hosts.await(node, "podman rm --force --time 0 stray && mkdir nothing");
    createContainer(node, "-v /run/disk/nothing:/usr/lib/postgresql");
    awaitProblem("another major version");
    hosts.run(node, "podman rm --force --time 0 pg");
    createContainer(node, "");
  }

  @Test
  @Order(15)
  void switchesOver() {
    faults.failOver("regent switchover", run("regent switchover"), _ -> {});
  }

  @Test
  @Order(16)
  void noRowInTheHypertableIsLost() {
    faults.assertNoRowIsLost();
  }

  @Test
  @Order(17)
  void releaseLeavesPlainReplication() {
    faults.close();
    release();
  }

  private Consumer<NodeId> run(String command) {
    return node -> hosts.run(node, command);
  }

  private void awaitProblem(String text) {
    hosts.awaitOutput(W, curl(""), text);
  }
}
